#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

// The C library declares this function only for _GNU_SOURCE.
int memfd_create(const char *name, unsigned int flags);

// A file in memory, for the keys that librdkafka reads by path. The flag is MFD_CLOEXEC: hooks do not inherit it.
static inline int muster_memory_file(void) { return memfd_create("kafka-setting", 1); }

// Swift cannot call the variadic function rd_kafka_producev. The payload is copied. If the call
// succeeds, librdkafka owns the headers, otherwise the caller still owns them. A null pointer means
// no key, or a tombstone.
static inline rd_kafka_resp_err_t muster_produce(
    rd_kafka_t *client, rd_kafka_topic_t *topic, int32_t partition, const void *key, size_t key_size,
    const void *value, size_t value_size, rd_kafka_headers_t *headers, void *opaque) {
    if (headers == NULL) {
        return rd_kafka_producev(
            client, RD_KAFKA_V_RKT(topic), RD_KAFKA_V_PARTITION(partition),
            RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_KEY(key, key_size),
            RD_KAFKA_V_VALUE((void *)value, value_size), RD_KAFKA_V_OPAQUE(opaque), RD_KAFKA_V_END);
    }
    return rd_kafka_producev(
        client, RD_KAFKA_V_RKT(topic), RD_KAFKA_V_PARTITION(partition),
        RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_KEY(key, key_size),
        RD_KAFKA_V_VALUE((void *)value, value_size), RD_KAFKA_V_HEADERS(headers),
        RD_KAFKA_V_OPAQUE(opaque), RD_KAFKA_V_END);
}
