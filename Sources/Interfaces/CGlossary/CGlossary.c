// This is C code because Swift has no #embed.
#include "CGlossary.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char page[] = {
#embed "../../../docs/GLOSSARY.md" suffix(,)
#embed "../../../docs/raft/GLOSSARY.md" suffix(,)
    0};

const unsigned char *glossary_page(void) { return page; }
