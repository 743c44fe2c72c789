#include "bare_kafka.h"

#include <librdkafka/rdkafka.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { batch_max = 4096 };

static double now(void) {
    struct timespec moment;
    clock_gettime(CLOCK_MONOTONIC, &moment);
    return (double)moment.tv_sec + (double)moment.tv_nsec / 1e9;
}

// The clients have the same properties as those of Muster.
static rd_kafka_t *client(rd_kafka_type_t type, const char *brokers, bare_kafka_result *result) {
    static const char *const producing[] = {
        "enable.idempotence", "true", "acks", "all", "linger.ms", "0", "compression.type", "lz4",
        "queue.buffering.max.messages", "500000", "queue.buffering.max.kbytes", "262144", NULL};
    static const char *const consuming[] = {
        "fetch.wait.max.ms", "50", "queued.min.messages", "10000000", "queued.max.messages.kbytes", "2000000",
        "fetch.message.max.bytes", "4194304", "enable.partition.eof", "true", NULL};
    const char *const *pair = type == RD_KAFKA_PRODUCER ? producing : consuming;
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_conf_res_t code = rd_kafka_conf_set(
        conf, "bootstrap.servers", brokers, result->error, sizeof(result->error));
    for (; *pair && code == RD_KAFKA_CONF_OK; pair += 2) {
        code = rd_kafka_conf_set(conf, pair[0], pair[1], result->error, sizeof(result->error));
    }
    rd_kafka_t *made =
        code == RD_KAFKA_CONF_OK ? rd_kafka_new(type, conf, result->error, sizeof(result->error)) : NULL;
    if (!made) {
        rd_kafka_conf_destroy(conf);
    } else {
        // librdkafka may leave a text here although the client accepted a topic property.
        result->error[0] = 0;
    }
    return made;
}

static void append(
    rd_kafka_t *client, rd_kafka_topic_t *topic, const void *value, size_t size, bare_kafka_result *result) {
    // librdkafka copies the payload, so it does not write to the pointer.
    while (rd_kafka_produce(topic, 0, RD_KAFKA_MSG_F_COPY, (void *)value, size, "bench", 5, NULL) != 0) {
        if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL) {
            snprintf(result->error, sizeof(result->error), "%s", rd_kafka_err2str(rd_kafka_last_error()));
            return;
        }
        rd_kafka_poll(client, 10);
    }
}

// The available messages, or the next one. librdkafka's own batch function waits until the batch is full or the time is over.
static ssize_t next_batch(rd_kafka_queue_t *queue, rd_kafka_message_t **found) {
    ssize_t count = rd_kafka_consume_batch_queue(queue, 0, found, batch_max);
    if (count > 0) return count;
    found[0] = rd_kafka_consume_queue(queue, 100);
    return found[0] ? 1 : 0;
}

static int failed(const rd_kafka_message_t *message, bare_kafka_result *result) {
    if (!message->err || message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return 0;
    snprintf(result->error, sizeof(result->error), "%s", rd_kafka_message_errstr(message));
    return 1;
}

void bare_kafka_read(const char *brokers, const char *name, int hashes, bare_kafka_result *result) {
    memset(result, 0, sizeof(*result));
    rd_kafka_t *consumer = client(RD_KAFKA_CONSUMER, brokers, result);
    if (!consumer) return;
    rd_kafka_topic_t *topic = rd_kafka_topic_new(consumer, name, NULL);
    rd_kafka_queue_t *queue = rd_kafka_queue_new(consumer);
    rd_kafka_message_t *found[batch_max];
    double began = now();
    int is_over = rd_kafka_consume_start_queue(topic, 0, 0, queue) != 0;
    while (!is_over && !result->error[0]) {
        ssize_t count = next_batch(queue, found);
        for (ssize_t index = 0; index < count; index++) {
            rd_kafka_message_t *message = found[index];
            if (message->err) {
                is_over = message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF || failed(message, result);
            } else {
                if (hashes) {
                    unsigned char digest[SHA256_DIGEST_LENGTH];
                    uint64_t word;
                    SHA256(message->payload, message->len, digest);
                    memcpy(&word, digest, sizeof(word));
                    result->mixed = result->mixed * 31 + word;
                }
                result->count++;
            }
            rd_kafka_message_destroy(message);
        }
    }
    result->seconds = now() - began;
    rd_kafka_consume_stop(topic, 0);
    rd_kafka_queue_destroy(queue);
    rd_kafka_topic_destroy(topic);
    rd_kafka_destroy(consumer);
}

static void await_one(rd_kafka_queue_t *queue, bare_kafka_result *result) {
    for (double limit = now() + 30; now() < limit && !result->error[0];) {
        rd_kafka_message_t *message = rd_kafka_consume_queue(queue, 1000);
        if (!message) continue;
        int is_record = !message->err;
        failed(message, result);
        rd_kafka_message_destroy(message);
        if (is_record) return;
    }
    if (!result->error[0]) snprintf(result->error, sizeof(result->error), "a record was not read back within 30 s");
}

void bare_kafka_relay(
    const char *brokers, const char *events, const char *journal, const char *commands, const void *value,
    size_t size, int count, double *micros, bare_kafka_result *result) {
    memset(result, 0, sizeof(*result));
    // The publisher, the decider with two clients, and the reader of commands.
    rd_kafka_t *publisher = client(RD_KAFKA_PRODUCER, brokers, result);
    rd_kafka_t *producer = publisher ? client(RD_KAFKA_PRODUCER, brokers, result) : NULL;
    rd_kafka_t *reader = producer ? client(RD_KAFKA_CONSUMER, brokers, result) : NULL;
    rd_kafka_t *waiter = reader ? client(RD_KAFKA_CONSUMER, brokers, result) : NULL;
    if (waiter) {
        const char *const names[3] = {events, journal, commands};
        rd_kafka_topic_t *out[3], *in[3];
        rd_kafka_queue_t *queues[3];
        for (int side = 0; side < 3; side++) {
            rd_kafka_t *consumer = side == 2 ? waiter : reader;
            out[side] = rd_kafka_topic_new(side == 0 ? publisher : producer, names[side], NULL);
            in[side] = rd_kafka_topic_new(consumer, names[side], NULL);
            queues[side] = rd_kafka_queue_new(consumer);
            rd_kafka_consume_start_queue(in[side], 0, RD_KAFKA_OFFSET_END, queues[side]);
            // A consumer that starts at the end is ready when it reports the end of the partition.
            rd_kafka_message_t *message = rd_kafka_consume_queue(queues[side], 10000);
            if (message) rd_kafka_message_destroy(message);
        }
        double began = now();
        for (int index = 0; index < count && !result->error[0]; index++) {
            append(publisher, out[0], value, size, result);
            rd_kafka_flush(publisher, 10000);
            double start = now();
            await_one(queues[0], result);
            for (int side = 1; side < 3 && !result->error[0]; side++) {
                append(producer, out[side], value, size, result);
                await_one(queues[side], result);
            }
            micros[index] = (now() - start) * 1e6;
            rd_kafka_poll(producer, 0);
            result->count++;
        }
        result->seconds = now() - began;
        rd_kafka_flush(producer, 10000);
        for (int side = 0; side < 3; side++) {
            rd_kafka_consume_stop(in[side], 0);
            rd_kafka_queue_destroy(queues[side]);
            rd_kafka_topic_destroy(in[side]);
            rd_kafka_topic_destroy(out[side]);
        }
    }
    rd_kafka_t *const clients[4] = {waiter, reader, producer, publisher};
    for (int index = 0; index < 4; index++) {
        if (clients[index]) rd_kafka_destroy(clients[index]);
    }
}

static rd_kafka_topic_t *topic_of(rd_kafka_t *client, const char *prefix, const char *name) {
    char whole[256];
    snprintf(whole, sizeof(whole), "%s.%s", prefix, name);
    return rd_kafka_topic_new(client, whole, NULL);
}

// Records that are written again to another topic.
typedef struct {
    rd_kafka_topic_t *from, *to;
    rd_kafka_message_t **records;
    int64_t count, sent;
} output;

static void load(output *out, bare_kafka_range range, bare_kafka_result *result) {
    if (range.start == range.end) return;
    out->records = calloc((size_t)(range.end - range.start), sizeof(*out->records));
    rd_kafka_consume_start(out->from, 0, range.start);
    for (int64_t next = range.start; next < range.end && !result->error[0]; next++) {
        rd_kafka_message_t *message = rd_kafka_consume(out->from, 0, 30000);
        if (out->records && message && !message->err && message->offset == next) {
            // The first call parses the headers.
            rd_kafka_headers_t *headers;
            rd_kafka_message_headers(message, &headers);
            out->records[out->count++] = message;
        } else {
            snprintf(
                result->error, sizeof(result->error), "cannot load offset %lld of %s", (long long)next,
                rd_kafka_topic_name(out->from));
            if (message) rd_kafka_message_destroy(message);
        }
    }
    rd_kafka_consume_stop(out->from, 0);
}

static void send_up_to(int64_t count, output *out, rd_kafka_t *producer, bare_kafka_result *result) {
    while (out->sent < count && out->sent < out->count && !result->error[0]) {
        rd_kafka_message_t *record = out->records[out->sent];
        rd_kafka_headers_t *own;
        rd_kafka_headers_t *headers = rd_kafka_message_headers(record, &own) ? NULL : rd_kafka_headers_copy(own);
        rd_kafka_resp_err_t code = rd_kafka_producev(
            producer, RD_KAFKA_V_RKT(out->to), RD_KAFKA_V_PARTITION(0), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
            RD_KAFKA_V_KEY(record->key, record->key_len), RD_KAFKA_V_VALUE(record->payload, record->len),
            RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_END);
        if (!code) {
            out->sent++;
            continue;
        }
        // librdkafka owns the headers only after a success.
        if (headers) rd_kafka_headers_destroy(headers);
        if (code == RD_KAFKA_RESP_ERR__QUEUE_FULL) {
            rd_kafka_poll(producer, 10);
        } else {
            snprintf(result->error, sizeof(result->error), "%s", rd_kafka_err2str(code));
        }
    }
}

enum { journal_output, output_count = 3 };

static void run_pipeline(
    rd_kafka_t *producer, rd_kafka_t *consumer, const char *target, output *outputs, int64_t events, int window,
    bare_kafka_result *result) {
    output *journal = &outputs[journal_output];
    rd_kafka_topic_t *in = topic_of(consumer, target, "events");
    rd_kafka_topic_t *back = topic_of(consumer, target, "journal");
    rd_kafka_queue_t *queue = rd_kafka_queue_new(consumer);
    rd_kafka_message_t *found[batch_max];
    int64_t read_back = 0, events_read = 0;
    rd_kafka_consume_start_queue(back, 0, RD_KAFKA_OFFSET_END, queue);
    rd_kafka_message_t *first = rd_kafka_consume_queue(queue, 10000);
    if (first) rd_kafka_message_destroy(first);
    double began = now();
    rd_kafka_consume_start_queue(in, 0, 0, queue);
    while (!result->error[0] && read_back < journal->count && now() - began < 120) {
        ssize_t count = next_batch(queue, found);
        for (ssize_t index = 0; index < count; index++) {
            rd_kafka_message_t *message = found[index];
            if (message->err) {
                failed(message, result);
            } else if (message->rkt == in) {
                if (events_read++ == 0) began = now();
            } else {
                read_back++;
            }
            rd_kafka_message_destroy(message);
        }
        for (output *out = journal + 1; out < outputs + output_count; out++) {
            send_up_to(out->count * read_back / journal->count, out, producer, result);
        }
        int64_t due = journal->count * events_read / events;
        send_up_to(due < read_back + window ? due : read_back + window, journal, producer, result);
        rd_kafka_poll(producer, 0);
    }
    rd_kafka_flush(producer, 10000);
    result->seconds = now() - began;
    result->count = read_back;
    if (!result->error[0] && read_back != journal->count) {
        snprintf(result->error, sizeof(result->error), "%lld records were read back", (long long)read_back);
    }
    rd_kafka_consume_stop(in, 0);
    rd_kafka_consume_stop(back, 0);
    rd_kafka_queue_destroy(queue);
    rd_kafka_topic_destroy(in);
    rd_kafka_topic_destroy(back);
}

void bare_kafka_pipeline(
    const char *brokers, const char *source, const bare_kafka_range *ranges, const char *target, int64_t events,
    int window, bare_kafka_result *result) {
    memset(result, 0, sizeof(*result));
    rd_kafka_t *producer = client(RD_KAFKA_PRODUCER, brokers, result);
    if (!producer) return;
    rd_kafka_t *consumer = client(RD_KAFKA_CONSUMER, brokers, result);
    if (!consumer) {
        rd_kafka_destroy(producer);
        return;
    }
    const char *const names[output_count] = {"journal", "commands", "members"};
    output outputs[output_count] = {0};
    for (int index = 0; index < output_count; index++) {
        outputs[index].from = topic_of(consumer, source, names[index]);
        outputs[index].to = topic_of(producer, target, names[index]);
        load(&outputs[index], ranges[index], result);
    }
    if (!result->error[0]) run_pipeline(producer, consumer, target, outputs, events, window, result);
    for (output *out = outputs; out < outputs + output_count; out++) {
        for (int64_t index = 0; index < out->count; index++) rd_kafka_message_destroy(out->records[index]);
        free(out->records);
        rd_kafka_topic_destroy(out->from);
        rd_kafka_topic_destroy(out->to);
    }
    rd_kafka_destroy(consumer);
    rd_kafka_destroy(producer);
}
