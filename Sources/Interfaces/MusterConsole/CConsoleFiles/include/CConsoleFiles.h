#ifndef C_CONSOLE_FILES_H
#define C_CONSOLE_FILES_H

#include <stddef.h>

/// A file of the web console.
typedef struct {
    /// Its path on the server, without the first slash.
    const char *_Nonnull path;
    /// Its Content-Type.
    const char *_Nonnull type;
    /// Its content, which ends with a NUL.
    const unsigned char *_Nonnull bytes;
} console_file;

/// Returns the file at the index; NULL after the last file.
const console_file *_Nullable console_file_at(size_t index);

#endif
