#include <jemalloc/jemalloc.h>
#include <stdint.h>

/// The number of allocated bytes of this process.
static inline size_t allocated_bytes(void) {
    uint64_t epoch = 1;
    size_t length = sizeof epoch;
    // Memory in the cache of this thread would count as allocated.
    mallctl("thread.tcache.flush", NULL, NULL, NULL, 0);
    // jemalloc updates its statistics when the epoch changes.
    mallctl("epoch", &epoch, &length, &epoch, length);
    size_t allocated = 0;
    length = sizeof allocated;
    mallctl("stats.allocated", &allocated, &length, NULL, 0);
    return allocated;
}
