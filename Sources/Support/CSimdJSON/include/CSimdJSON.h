#ifndef C_SIMDJSON_H
#define C_SIMDJSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// A C interface to simdjson, without C++ types. If memory runs out, the process ends, as in Swift.

#ifdef __cplusplus
extern "C" {
#endif

/// A parser with its buffers. Used by one thread at a time. `csimdjson_parser_free` frees it.
typedef struct csimdjson_parser csimdjson_parser;

/// The result of a parse. The pointers belong to the parser. They are valid until it parses again
/// or is freed, and NULL if the document is not valid.
typedef struct {
    /// simdjson's tape (see its doc/tape.md): words with a type in the top byte and 56 bits of
    /// payload.
    const uint64_t *_Nullable words;
    /// The strings, to which payloads point. Each has its length (four bytes, native order), the
    /// UTF-8 text and a zero byte.
    const uint8_t *_Nullable strings;
} csimdjson_tape;

/// Creates a parser whose buffers hold documents of `capacity` bytes without growing.
///
/// `depth_max` limits the nesting. simdjson counts only containers that are not empty. At most
/// `depth_max` - 1 of them may be inside each other.
csimdjson_parser *_Nonnull csimdjson_parser_new(size_t capacity, size_t depth_max);
void csimdjson_parser_free(csimdjson_parser *_Nonnull parser);

/// Parses a whole document of `count` bytes. The bytes are copied first and need no padding.
csimdjson_tape csimdjson_parse(
    csimdjson_parser *_Nonnull parser, const void *_Nonnull bytes, size_t count);

/// What is wrong with a document.
typedef struct {
    /// A static text; NULL if the document is nested too deeply.
    const char *_Nullable sentence;
    /// The byte at which reading stopped; -1 if simdjson does not tell.
    ptrdiff_t offset;
} csimdjson_fault;

/// Finds the fault of a document that `csimdjson_parse` has rejected.
///
/// `depth_max` is the number of objects and arrays that may be inside each other.
csimdjson_fault csimdjson_find_fault(const void *_Nullable bytes, size_t count, size_t depth_max);

/// Copies valid JSON without the white space between its tokens. Returns the number of bytes
/// written.
///
/// `target` must have space for `count` + 64 bytes.
size_t csimdjson_minify(const void *_Nonnull bytes, size_t count, void *_Nonnull target);

/// Finds the value that a JSON Pointer selects in a valid document. Sets `start` to its position,
/// and returns its length in bytes; 0 if there is no such value.
size_t csimdjson_find(
    const void *_Nonnull bytes, size_t count, const char *_Nonnull pointer,
    size_t *_Nonnull start);

/// The same for the object that `pointer` selects in each element of the array `list`, in one pass.
/// `ranges` gets a position and a length for each element; the length is 0 if there is no such object.
/// Returns false unless the array has this number of elements.
bool csimdjson_find_each(
    const void *_Nonnull bytes, size_t count, const char *_Nonnull list, const char *_Nonnull pointer,
    size_t *_Nonnull ranges, size_t elements);

#ifdef __cplusplus
}
#endif
#endif
