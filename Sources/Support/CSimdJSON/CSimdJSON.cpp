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

/// Reads every part of a value, because simdjson's second interface checks only what is read.
/// `levels` is the number of objects and arrays that may still begin.
template <class Value> static simdjson::error_code read_all(Value &value, size_t levels) {
    using simdjson::ondemand::json_type;
    json_type type;
    SIMDJSON_TRY(value.type().get(type));
    if ((type == json_type::object || type == json_type::array) && levels == 0)
        return simdjson::DEPTH_ERROR;
    switch (type) {
    case json_type::object:
        for (auto field : value.get_object()) {
            SIMDJSON_TRY(field.unescaped_key().error());
            auto member = field.value();
            SIMDJSON_TRY(read_all(member, levels - 1));
        }
        return simdjson::SUCCESS;
    case json_type::array:
        for (auto element : value.get_array()) SIMDJSON_TRY(read_all(element, levels - 1));
        return simdjson::SUCCESS;
    case json_type::string: return value.get_string().error();
    case json_type::number: return value.get_number().error();
    case json_type::boolean: return value.get_bool().error();
    default: return value.is_null().error();
    }
}

csimdjson_fault csimdjson_find_fault(const void *bytes, size_t count, size_t depth_max) {
    simdjson::padded_string text(static_cast<const char *>(bytes), count);
    simdjson::ondemand::parser parser;
    simdjson::ondemand::document document;
    simdjson::error_code code = parser.iterate(text).get(document);
    const ptrdiff_t end = count;
    ptrdiff_t offset = end;
    if (code == simdjson::SUCCESS) {
        code = read_all(document, depth_max);
        const char *place;
        if (!document.current_location().get(place)) offset = place - text.data();
        if (code == simdjson::SUCCESS && offset < end) code = simdjson::TRAILING_CONTENT;
    }
    // A document that begins with a wrong word has nothing before its rest.
    if (code == simdjson::TRAILING_CONTENT && offset == 0) code = simdjson::TAPE_ERROR;
    switch (code) {
    case simdjson::DEPTH_ERROR: return {nullptr, offset};
    case simdjson::EMPTY: return {"there is no JSON: nothing but white space", offset};
    case simdjson::UNCLOSED_STRING: return {"no valid JSON: a string has no closing quote", offset};
    case simdjson::UNESCAPED_CHARS: return {"a control character in a string must be escaped", -1};
    case simdjson::STRING_ERROR: return {"no valid JSON: a wrong escape, or a lone surrogate", offset};
    case simdjson::NUMBER_ERROR: return {"no valid JSON: a wrong number, or one beyond 64 bits", offset};
    case simdjson::TRAILING_CONTENT: return {"no valid JSON: more follows after the document", offset};
    case simdjson::INCOMPLETE_ARRAY_OR_OBJECT:
        return {"no valid JSON: it does not end with the bracket that closes it", end};
    default: return {"no valid JSON: a value, a quote, a comma or a bracket is wrong or missing", offset};
    }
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
