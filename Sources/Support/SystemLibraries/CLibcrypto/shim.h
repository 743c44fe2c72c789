// OpenSSL 3 deprecates these SHA-256 functions. The recommended functions look up the algorithm and
// allocate memory at each call. This would take a third of the time needed to hash a journal
// record.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>
#include <openssl/evp.h>
