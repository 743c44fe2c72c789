#ifndef C_ERLANG_SOURCES_H
#define C_ERLANG_SOURCES_H

/// The module that a broker runs for its agent: the files in Erlang/broker, one after the other.
const unsigned char *_Nonnull erlang_broker_module(void);

/// The expressions that the agent's own Erlang evaluates: Erlang/caller.erl.
const unsigned char *_Nonnull erlang_caller(void);

#endif
