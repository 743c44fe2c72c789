/// Why Kafka does not serve a client. Errors, findings, `/readyz` and metrics all show this value.
package struct BrokerFault: Hashable, Sendable {
    package let cause: Cause
    /// What the brokers or librdkafka have said. It contains no secret.
    package let detail: String
    /// What helps.
    package var remedy: String
    /// Whether waiting is useless: the brokers have refused the first login of this process.
    package var isFinal = false

    /// Of several causes, the earlier one explains more. Metrics have these words as labels.
    package enum Cause: String, CaseIterable, Sendable {
        case login, tls, replicas, permission, quota, address, unreachable, recordSize, renewal
    }

    package init(_ cause: Cause, _ detail: String) {
        self.cause = cause
        self.detail = detail
        remedy = cause.remedy
    }

    /// What is wrong, without the remedy.
    package var symptom: String { "\(cause.summary): \(detail)" }

    package var sentence: String { "\(symptom); \(remedy)" }

    /// The most telling fault of each cause, in the order of the causes.
    package static func ordered(_ faults: some Collection<BrokerFault>) -> [BrokerFault] {
        Cause.allCases.compactMap { cause in
            faults.filter { $0.cause == cause }.min { $0.detail < $1.detail }
        }
    }
}

extension BrokerFault.Cause {
    /// It has no names, so everybody may see it.
    package var summary: String {
        switch self {
        case .login: "the login to Kafka fails"
        case .tls: "TLS with Kafka fails"
        case .replicas: "too few replicas of Kafka are in sync"
        case .permission: "an ACL of Kafka is missing"
        case .quota: "a quota of Kafka slows this user down"
        case .address: "a broker cannot be reached at the address that it advertises"
        case .unreachable: "Kafka does not answer"
        case .recordSize: "Kafka refuses a record as too large"
        case .renewal: "changed files for Kafka do not work, so their earlier content stays in use"
        }
    }

    /// Whether a process cannot do its work while this lasts.
    package var stopsWork: Bool {
        switch self {
        case .login, .tls, .replicas, .permission, .address, .unreachable: true
        case .quota, .recordSize, .renewal: false
        }
    }

    fileprivate var remedy: String {
        switch self {
        case .login: "check the mechanism, the user and its secret"
        case .tls: "check security.protocol, the authority, and the dates of the certificates"
        case .replicas: "start the missing brokers, and writing continues by itself"
        case .permission: "grant it with `kafka-acls.sh`"
        case .quota: "raise the quota with `kafka-configs.sh`"
        case .address: "check that the broker runs, and its advertised.listeners"
        case .unreachable: "check the brokers and the network"
        case .recordSize: "`muster topics check` names the max.message.bytes that Muster needs"
        case .renewal: "correct the files before the earlier credentials end"
        }
    }
}
