#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <microhttpd.h>

// Swift cannot call variadic functions such as MHD_start_daemon and MHD_get_connection_info.

typedef void *(*muster_first_line)(void *closure, const char *target, struct MHD_Connection *connection);

// The callbacks, and the limits that the library enforces. The three TLS texts may be NULL.
struct muster_http_options {
    void *closure;
    muster_first_line first_line;
    MHD_AccessHandlerCallback handle;
    MHD_RequestCompletedCallback completed;
    MHD_NotifyConnectionCallback notify;
    unsigned int connections;
    unsigned int idle_seconds;
    size_t memory;
    const char *certificate;
    const char *key;
    const char *authority;
};

// Starts to serve connections of a listening socket. Returns NULL if the library fails.
static inline struct MHD_Daemon *muster_start_http(int socket, const struct muster_http_options *options) {
    unsigned int flags = MHD_USE_EPOLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME;
    struct MHD_OptionItem tls[5] = {{MHD_OPTION_END, 0, NULL}};
    if (options->certificate != NULL) {
        flags |= MHD_USE_TLS;
        tls[0] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)options->certificate};
        tls[1] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)options->key};
        tls[2] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_PRIORITIES, 0, "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"};
        if (options->authority != NULL) {
            tls[3] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_TRUST, 0, (void *)options->authority};
        }
    }
    return MHD_start_daemon(
        flags, 0, NULL, NULL, options->handle, options->closure, MHD_OPTION_LISTEN_SOCKET, socket,
        MHD_OPTION_URI_LOG_CALLBACK, options->first_line, options->closure,
        MHD_OPTION_NOTIFY_COMPLETED, options->completed, options->closure,
        MHD_OPTION_NOTIFY_CONNECTION, options->notify, options->closure,
        MHD_OPTION_CONNECTION_LIMIT, options->connections, MHD_OPTION_CONNECTION_TIMEOUT,
        options->idle_seconds, MHD_OPTION_CONNECTION_MEMORY_LIMIT, options->memory,
        MHD_OPTION_STRICT_FOR_CLIENT, 1, MHD_OPTION_ARRAY, tls, MHD_OPTION_END);
}

// The socket of a connection, or -1.
static inline int muster_http_socket(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return info == NULL ? -1 : info->connect_fd;
}

// The TLS session of a connection, or NULL.
static inline gnutls_session_t muster_http_session(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    return info == NULL ? NULL : (gnutls_session_t)info->tls_session;
}

// Whether the client has presented a certificate of a trusted authority that is meant for clients.
static inline int muster_http_has_certificate(struct MHD_Connection *connection) {
    gnutls_session_t session = muster_http_session(connection);
    gnutls_typed_vdata_st purpose = {GNUTLS_DT_KEY_PURPOSE_OID, (unsigned char *)GNUTLS_KP_TLS_WWW_CLIENT, 0};
    unsigned int status = 0;
    return session != NULL && gnutls_certificate_verify_peers(session, &purpose, 1, &status) == 0 && status == 0;
}

// Whether the client has shown a certificate whose time is over.
static inline int muster_http_has_expired_certificate(struct MHD_Connection *connection) {
    gnutls_session_t session = muster_http_session(connection);
    unsigned int status = 0;
    return session != NULL && gnutls_certificate_verify_peers2(session, &status) == 0 && (status & GNUTLS_CERT_EXPIRED) != 0;
}

// Writes the common name of the client's certificate to `name`, which has `size` bytes. Returns its length, or 0.
static inline size_t muster_http_certificate_name(struct MHD_Connection *connection, void *name, size_t size) {
    unsigned int count = 0;
    const gnutls_datum_t *chain = gnutls_certificate_get_peers(muster_http_session(connection), &count);
    gnutls_x509_crt_t certificate;
    if (chain == NULL || count == 0 || gnutls_x509_crt_init(&certificate) != 0) return 0;
    int is_read = gnutls_x509_crt_import(certificate, chain, GNUTLS_X509_FMT_DER) == 0 &&
        gnutls_x509_crt_get_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME, 0, 0, name, &size) == 0;
    gnutls_x509_crt_deinit(certificate);
    return is_read ? size : 0;
}
