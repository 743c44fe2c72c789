internal import CErlangSources

/// The functions that a broker runs for its agent, as a module of Erlang. Its parts are the files in
/// `Erlang/broker`.
///
/// They use the functions that RabbitMQ's own tools call. Releases have different ones, so the module
/// asks for each function that some lack. Without `ra:member_overview`, the same state is read within
/// the process of each queue, because a copy of it would contain all messages.
///
/// The broker compiles the module and keeps it in its memory. Expressions that it had to interpret
/// would take twenty times the processor time.
package enum BrokerModule {
    /// Its name is set when it is loaded.
    package static let text = String(cString: erlang_broker_module())
}
