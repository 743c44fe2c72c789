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
