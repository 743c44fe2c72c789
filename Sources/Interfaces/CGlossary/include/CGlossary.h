#ifndef C_GLOSSARY_H
#define C_GLOSSARY_H

/// The text of docs/GLOSSARY.md, and then that of docs/raft/GLOSSARY.md.
const unsigned char *_Nonnull glossary_page(void);

#endif
