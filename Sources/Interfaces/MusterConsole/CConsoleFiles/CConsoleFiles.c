// The files of the web console from the folder Page. This is C code because Swift has no #embed and compiles long array literals slowly.
#include "CConsoleFiles.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

#define TEXT(type) "text/" type "; charset=utf-8"
#define BYTES (const unsigned char[])

static const console_file files[] = {
    {"", TEXT("html"), BYTES {
#embed "../Page/index.html" suffix(, 0)
    }},
    {"console.css", TEXT("css"), BYTES {
#embed "../Page/console.css" suffix(, 0)
    }},
    {"icon.svg", "image/svg+xml", BYTES {
#embed "../Page/icon.svg" suffix(, 0)
    }},
    {"api.js", TEXT("javascript"), BYTES {
#embed "../Page/api.js" suffix(, 0)
    }},
    {"cluster.js", TEXT("javascript"), BYTES {
#embed "../Page/cluster.js" suffix(, 0)
    }},
    {"clusters.js", TEXT("javascript"), BYTES {
#embed "../Page/clusters.js" suffix(, 0)
    }},
    {"console.js", TEXT("javascript"), BYTES {
#embed "../Page/console.js" suffix(, 0)
    }},
    {"dom.js", TEXT("javascript"), BYTES {
#embed "../Page/dom.js" suffix(, 0)
    }},
    {"findings.js", TEXT("javascript"), BYTES {
#embed "../Page/findings.js" suffix(, 0)
    }},
    {"history.js", TEXT("javascript"), BYTES {
#embed "../Page/history.js" suffix(, 0)
    }},
    {"list.js", TEXT("javascript"), BYTES {
#embed "../Page/list.js" suffix(, 0)
    }},
    {"parts.js", TEXT("javascript"), BYTES {
#embed "../Page/parts.js" suffix(, 0)
    }},
    {"placement.js", TEXT("javascript"), BYTES {
#embed "../Page/placement.js" suffix(, 0)
    }},
    {"timeline.js", TEXT("javascript"), BYTES {
#embed "../Page/timeline.js" suffix(, 0)
    }},
    {"trial.js", TEXT("javascript"), BYTES {
#embed "../Page/trial.js" suffix(, 0)
    }},
};

const console_file *console_file_at(size_t index) {
    return index < sizeof files / sizeof files[0] ? &files[index] : NULL;
}
