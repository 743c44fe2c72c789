import MusterLog
import MusterValues
import Synchronization

/// What librdkafka has recently said about the connections of all clients with the same settings.
///
/// A request only ends with a time-out. Its cause is in librdkafka's log, as text. This is the one place
/// that reads such texts.
final class ConnectionFailures: Sendable {
    private let bootstrap: [Substring]
    private let usesSCRAM: Bool
    private let state = Mutex(State())

    private struct State {
        var hasAnswered = false
        /// The last failure at each address.
        var failures = RecentFaults<Substring>()
        /// The last long delay by each broker.
        var throttles = RecentFaults<Int32>()
    }

    /// Shorter delays harm nobody.
    private static let throttleMin = Duration.milliseconds(500)

    init(servers: String, usesSCRAM: Bool) {
        bootstrap = servers.split(separator: ",")
        self.usesSCRAM = usesSCRAM
    }

    /// The best explanation for a request without an answer.
    var likeliestFault: BrokerFault? {
        state.withLock { state in
            guard var fault = BrokerFault.ordered(state.failures.all + state.throttles.all).first
            else { return nil }
            // A later refusal may only mean that the brokers have got a new password first.
            fault.isFinal = fault.cause == .login && !state.hasAnswered
            return fault
        }
    }

    var throttles: [BrokerFault] { state.withLock { $0.throttles.all } }

    func noteAnswer() { state.withLock { $0.hasAnswered = true } }

    func noteThrottle(of delay: Duration, by broker: Int32) {
        guard delay >= Self.throttleMin else { return }
        let fault = BrokerFault(.quota, "broker \(broker) delays its requests")
        state.withLock { $0.throttles.set(fault, for: broker, lasting: delay) }
    }

    func noteIfAboutToken(_ text: String) {
        guard text.hasPrefix("Failed to acquire") else { return }
        state.withLock { $0.failures.set(BrokerFault(.login, text), for: "") }
    }

    /// - Parameter line: such as "ssl://host:9093/2: Connect to ipv4#10.0.0.2:9093 failed: Connection
    ///   refused (after 0ms in state CONNECT)".
    func noteFailure(_ line: String) {
        guard let match = line.firstMatch(of: #/([^\s/]+:\d+)(/\w+)?: /#) else { return }
        let text = line[match.range.upperBound...]
        // Brokers close idle connections.
        if text.contains("in state UP"), !text.contains("security.protocol") { return }
        let isAdvertised = match.2 != "/bootstrap" && !bootstrap.contains(match.1)
        let fault = fault(Self.plain(text), at: match.1, isAdvertised: isAdvertised)
        state.withLock { $0.failures.set(fault, for: match.1) }
    }

    private func fault(_ text: String, at address: Substring, isAdvertised: Bool) -> BrokerFault {
        // A local error is a connection that has ended during the login.
        if text.contains(#/^(SASL |Failed to initialize SASL)/#), !text.contains("Local: ") {
            var fault = BrokerFault(.login, text)
            if usesSCRAM, KafkaLibrary.hasFaultySCRAM, !text.contains("handshake") {
                fault.remedy =
                    "the likely cause is \(KafkaLibrary.name), which cannot log in to Kafka 4 with SCRAM; "
                    + KafkaLibrary.upgrade
            }
            return fault
        }
        if text.contains("SSL routines") {
            var fault = BrokerFault(.tls, text)
            // An alert comes from the broker.
            if text.contains(#/alert (bad certificate|certificate|unknown ca)/#) {
                fault.remedy =
                    "check the client certificate: it or its key is missing, it has expired, or the brokers do not trust its authority"
            }
            return fault
        }
        let detail = text.contains(address) ? text : "\(address): \(text)"
        return BrokerFault(isAdvertised ? .address : .unreachable, detail)
    }

    /// Removes what does not help users: the duration and the state at the end, and the address family.
    private static func plain(_ text: Substring) -> String {
        if text.contains("Invalid response size") {
            return "the server is not a Kafka broker, or expects TLS (security.protocol)"
        }
        return String(text.replacing(#/ \(after .*|ipv[46]\#/#, with: ""))
    }
}
