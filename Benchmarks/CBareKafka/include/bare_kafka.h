#ifndef BARE_KAFKA_H
#define BARE_KAFKA_H

#include <stddef.h>
#include <stdint.h>

// The baselines of the Kafka benchmarks: plain C programs with librdkafka on the same brokers. Muster does not use this code.

/// The result of a run. `error` is empty if it succeeded.
typedef struct {
    int64_t count;
    /// Computed from all hashes, so that the compiler cannot omit any.
    uint64_t mixed;
    double seconds;
    char error[256];
} bare_kafka_result;

/// Reads partition 0 of a topic from its start to its current end. With `hashes`, it computes the SHA-256 of every value.
void bare_kafka_read(const char *brokers, const char *topic, int hashes, bare_kafka_result *result);

/// Performs the steps of a decision `count` times, one after another: an event is appended, acknowledged and read; a value is
/// appended to `journal` and read back; a value is appended to `commands` and read by another client. `micros` gets the
/// microseconds of each round, from the acknowledgement of the event.
void bare_kafka_relay(
    const char *brokers, const char *events, const char *journal, const char *commands, const void *value,
    size_t size, int count, double *micros, bare_kafka_result *result);

/// The offsets from `start` to before `end`.
typedef struct {
    int64_t start, end;
} bare_kafka_range;

/// Writes the records of a manager again, with their keys and headers. `ranges` has their offsets in the topics `journal`,
/// `commands` and `members` of the log with the prefix `source`. They are loaded before the measurement.
///
/// For each of the `events` events of the log `target`, it appends a share of the decisions, with at most `window` that were not
/// read back. For each decision that is read back, it appends a share of the commands and views. The seconds count from the first
/// event to the last acknowledgement.
void bare_kafka_pipeline(
    const char *brokers, const char *source, const bare_kafka_range *ranges, const char *target, int64_t events,
    int window, bare_kafka_result *result);

#endif
