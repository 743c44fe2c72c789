#include <curl/curl.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <sys/socket.h>

// Swift cannot call variadic functions such as curl_easy_setopt and curl_easy_getinfo.

static inline CURLcode muster_curl_set(CURL *handle, CURLoption option, long value) {
    return curl_easy_setopt(handle, option, value);
}

// libcurl copies the text. It may be NULL.
static inline CURLcode muster_curl_set_text(CURL *handle, CURLoption option, const char *value) {
    return curl_easy_setopt(handle, option, value);
}

static inline CURLcode muster_curl_trust_system(CURL *handle, void *context, void *nothing) {
    return SSL_CTX_set_default_verify_paths((SSL_CTX *)context) == 1 ? CURLE_OK : CURLE_SSL_CACERT_BADFILE;
}

// Sets whom a connection trusts: only the certificate authorities in a file, or only those in a PEM
// text, which libcurl copies. If both are NULL, those that OpenSSL finds on this system.
//
// Every connection has to call it. libcurl's defaults add the system's folder to any named
// authorities, and read all of the system's for each connection, which takes 25 ms.
static inline CURLcode muster_curl_trust(CURL *handle, const char *file, const void *text, size_t length) {
    CURLcode code = curl_easy_setopt(handle, CURLOPT_CAINFO, file);
    if (code == CURLE_OK) code = curl_easy_setopt(handle, CURLOPT_CAPATH, NULL);
    if (code != CURLE_OK || file != NULL) return code;
    struct curl_blob blob = {(void *)text, length, CURL_BLOB_COPY};
    if (text != NULL) return curl_easy_setopt(handle, CURLOPT_CAINFO_BLOB, &blob);
    return curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, muster_curl_trust_system);
}

// Child processes do not inherit the socket.
static inline curl_socket_t muster_curl_open(void *nothing, curlsocktype purpose, struct curl_sockaddr *address) {
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

// The server's certificate as a PEM text, if CURLOPT_CERTINFO was set; NULL if there is none. It is valid until the handle
// is used again or cleaned up.
static inline const char *muster_curl_certificate(CURL *handle) {
    struct curl_certinfo *info = NULL;
    if (curl_easy_getinfo(handle, CURLINFO_CERTINFO, &info) != CURLE_OK || info == NULL) return NULL;
    for (struct curl_slist *line = info->num_of_certs > 0 ? info->certinfo[0] : NULL; line != NULL; line = line->next) {
        if (strncmp(line->data, "Cert:", 5) == 0) return line->data + 5;
    }
    return NULL;
}

struct muster_curl_result {
    long status;
    // The system's error code (errno) of a failed connection.
    long error;
    // The duration of the name lookup in microseconds; 0 if there was no result.
    curl_off_t lookup;
    // The bytes of the request that have left.
    long sent;
};

// The callbacks get the parts of the answer, with `object`. `reason` has CURL_ERROR_SIZE bytes. libcurl uses these pointers
// until the handle is cleaned up.
static inline void muster_curl_prepare(CURL *handle, curl_write_callback head, curl_write_callback body, void *object, void *reason) {
    curl_easy_setopt(handle, CURLOPT_OPENSOCKETFUNCTION, muster_curl_open);
    curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, head);
    curl_easy_setopt(handle, CURLOPT_HEADERDATA, object);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, body);
    curl_easy_setopt(handle, CURLOPT_WRITEDATA, object);
    curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, reason);
}

// libcurl does not copy the list.
static inline CURLcode muster_curl_set_headers(CURL *handle, struct curl_slist *headers) {
    return curl_easy_setopt(handle, CURLOPT_HTTPHEADER, headers);
}

// What libcurl knows of a request that has ended.
static inline struct muster_curl_result muster_curl_outcome(CURL *handle) {
    struct muster_curl_result result = {0, 0, 0, 0};
    curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &result.status);
    curl_easy_getinfo(handle, CURLINFO_OS_ERRNO, &result.error);
    curl_easy_getinfo(handle, CURLINFO_NAMELOOKUP_TIME_T, &result.lookup);
    curl_easy_getinfo(handle, CURLINFO_REQUEST_SIZE, &result.sent);
    return result;
}

// For how many seconds the certificate of the server is still valid. It is known only in a callback of a request.
// Returns 0 if it is not known.
static inline int muster_curl_certificate_left(CURL *handle, long *left) {
    struct curl_tlssessioninfo *info = NULL;
    if (curl_easy_getinfo(handle, CURLINFO_TLS_SSL_PTR, &info) != CURLE_OK || info == NULL) return 0;
    if (info->backend != CURLSSLBACKEND_OPENSSL || info->internals == NULL) return 0;
    X509 *certificate = SSL_get0_peer_certificate((SSL *)info->internals);
    int days = 0, seconds = 0;
    if (certificate == NULL || ASN1_TIME_diff(&days, &seconds, NULL, X509_get0_notAfter(certificate)) != 1) return 0;
    *left = days * 86400L + seconds;
    return 1;
}

// libcurl copies the data.
static inline CURLcode muster_curl_set_data(CURL *handle, CURLoption option, const void *data, size_t length) {
    struct curl_blob blob = {(void *)data, length, CURL_BLOB_COPY};
    return curl_easy_setopt(handle, option, &blob);
}

// The socket of a connection; -1 if there is none.
static inline curl_socket_t muster_curl_socket(CURL *handle) {
    curl_socket_t connection = CURL_SOCKET_BAD;
    curl_easy_getinfo(handle, CURLINFO_ACTIVESOCKET, &connection);
    return connection;
}
