// The files from the folder Erlang. This is C code because Swift has no #embed.
#include "CErlangSources.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The first file has the list of exported functions, which must stand before all functions.
static const unsigned char broker_module[] = {
#embed "../Erlang/broker/observation.erl" suffix(,)
#embed "../Erlang/broker/marks.erl" suffix(,)
#embed "../Erlang/broker/changes.erl" suffix(,)
#embed "../Erlang/broker/brokers.erl" suffix(,)
#embed "../Erlang/broker/last_copies.erl" suffix(,)
#embed "../Erlang/broker/streams.erl" suffix(,)
#embed "../Erlang/broker/forgotten_streams.erl" suffix(,)
#embed "../Erlang/broker/own_groups.erl" suffix(,)
#embed "../Erlang/broker/coordinator.erl" suffix(,)
#embed "../Erlang/broker/second_coordinator.erl" suffix(,)
#embed "../Erlang/broker/empty_queues.erl" suffix(,)
#embed "../Erlang/broker/partition.erl" suffix(,)
#embed "../Erlang/broker/hidden_split.erl" suffix(,)
#embed "../Erlang/broker/partial_failure.erl" suffix(,)
#embed "../Erlang/broker/check.erl" suffix(,)
#embed "../Erlang/broker/sizes.erl" suffix(,)
#embed "../Erlang/broker/retained.erl" suffix(,)
#embed "../Erlang/broker/software.erl" suffix(,)
#embed "../Erlang/broker/common.erl" suffix(,)
    0};

static const unsigned char caller[] = {
#embed "../Erlang/caller.erl" suffix(,)
    0};

const unsigned char *erlang_broker_module(void) { return broker_module; }

const unsigned char *erlang_caller(void) { return caller; }
