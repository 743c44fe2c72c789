#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>

// Swift cannot use the macros for OpenSSL's lists.

// Returns the certificates of a PKCS #12 file in the PEM form, or NULL if the file or the password is
// wrong. The caller frees the result.
static inline BIO *muster_pkcs12_certificates(const void *bytes, int length, const char *password) {
    BIO *input = BIO_new_mem_buf(bytes, length);
    PKCS12 *file = d2i_PKCS12_bio(input, NULL);
    BIO_free(input);
    EVP_PKEY *key = NULL;
    X509 *own = NULL;
    STACK_OF(X509) *others = NULL;
    int is_open = file != NULL && PKCS12_parse(file, password, &key, &own, &others) == 1;
    PKCS12_free(file);
    BIO *output = is_open ? BIO_new(BIO_s_mem()) : NULL;
    for (int index = 0; output != NULL && index < sk_X509_num(others); index++) {
        PEM_write_bio_X509(output, sk_X509_value(others, index));
    }
    if (output != NULL && own != NULL) PEM_write_bio_X509(output, own);
    EVP_PKEY_free(key);
    X509_free(own);
    sk_X509_pop_free(others, X509_free);
    return output;
}

// The content of a buffer in memory. It is valid as long as the buffer.
static inline long muster_bio_content(BIO *buffer, char **start) { return BIO_get_mem_data(buffer, start); }
