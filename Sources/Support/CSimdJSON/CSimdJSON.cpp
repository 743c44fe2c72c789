#include "CSimdJSON.h"

#include <exception>
#include <simdjson.h>

struct csimdjson_parser {
    simdjson::dom::parser parser;
};

csimdjson_parser *csimdjson_parser_new(size_t capacity, size_t depth_max) {
    csimdjson_parser *made = new csimdjson_parser;
    if (made->parser.allocate(capacity, depth_max) != simdjson::SUCCESS ||
        made->parser.doc.allocate(capacity) != simdjson::SUCCESS)
        std::terminate();
    return made;
}

void csimdjson_parser_free(csimdjson_parser *parser) { delete parser; }

csimdjson_tape csimdjson_parse(csimdjson_parser *parser, const void *bytes, size_t count) {
    const auto *text = static_cast<const uint8_t *>(bytes);
    simdjson::error_code code = parser->parser.parse(text, count, true).error();
    if (code == simdjson::MEMALLOC) std::terminate();
    if (code != simdjson::SUCCESS) return {nullptr, nullptr};
    const simdjson::dom::document &document = parser->parser.doc;
    return {document.tape.get(), document.string_buf.get()};
}

size_t csimdjson_minify(const void *bytes, size_t count, void *target) {
    size_t written = 0;
    simdjson::error_code code = simdjson::minify(
        static_cast<const char *>(bytes), count, static_cast<char *>(target), written);
    return code == simdjson::SUCCESS ? written : 0;
}

size_t csimdjson_find(const void *bytes, size_t count, const char *pointer, size_t *start) {
    simdjson::padded_string text(static_cast<const char *>(bytes), count);
    simdjson::ondemand::parser parser;
    simdjson::ondemand::document document;
    simdjson::ondemand::value value;
    if (parser.iterate(text).get(document) || document.at_pointer(pointer).get(value)) return 0;
    simdjson::ondemand::object object;
    simdjson::ondemand::array array;
    std::string_view found;
    if (!value.get_object().get(object)) {
        if (object.raw_json().get(found)) return 0;
    } else if (!value.get_array().get(array)) {
        if (array.raw_json().get(found)) return 0;
    } else {
        found = value.raw_json_token();
    }
    *start = found.data() - text.data();
    // The value does not include the white space after it.
    return found.find_last_not_of(" \t\r\n") + 1;
}

bool csimdjson_find_each(
    const void *bytes, size_t count, const char *list, const char *pointer, size_t *ranges,
    size_t elements) {
    simdjson::padded_string text(static_cast<const char *>(bytes), count);
    simdjson::ondemand::parser parser;
    simdjson::ondemand::document document;
    simdjson::ondemand::array array;
    if (parser.iterate(text).get(document) || document.at_pointer(list).get(array)) return false;
    size_t index = 0;
    for (auto element : array) {
        if (index == elements) return false;
        simdjson::ondemand::object object;
        std::string_view found;
        bool exists = !element.at_pointer(pointer).get(object) && !object.raw_json().get(found);
        ranges[2 * index] = exists ? found.data() - text.data() : 0;
        ranges[2 * index + 1] = exists ? found.find_last_not_of(" \t\r\n") + 1 : 0;
        index++;
    }
    return index == elements;
}
