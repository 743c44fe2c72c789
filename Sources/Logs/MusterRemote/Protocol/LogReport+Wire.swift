package import MusterFormat
package import MusterLog
import MusterValues

extension LogReport: WireObject {
    package static var zero: Self { Self(topics: [], findings: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("brokers", &brokers, "The brokers.")
        try field("topics", &topics, "The topics.")
        try field("findings", &findings, "The problems.")
    }
}

extension LogReport.Detail: WireObject {
    package static var zero: Self {
        Self(.events, name: "", partitions: 0, replication: nil, settings: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        var replicas = replication.map { UInt32(clamping: $0) }
        var (names, values) = (settings.map(\.name), settings.map(\.value))
        try field("topic", &topic, "The topic.")
        try field("name", &name, "Its name in the log.")
        try field("partitions", &partitions, "The number of partitions.")
        try field("replication", &replicas, "The number of replicas.")
        try field("settings", &names, "The names of its settings.")
        try field("values", &values, "Their values.")
        replication = replicas.map { Int($0) }
        settings = zip(names, values).map { (name: $0, value: $1) }
    }
}

extension LogReport.Finding: WireObject {
    package static var zero: Self { Self(.events, .advice, found: "", wanted: "", cost: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        var word = severity.rawValue
        try field("topic", &topic, "The topic.")
        try field("severity", &word, "The severity; an unknown one is advice.")
        try field("found", &found, "The current state.")
        try field("wanted", &wanted, "The recommended state.")
        try field("cost", &cost, "The consequence.")
        severity = LogReport.Severity(rawValue: word) ?? .advice
    }
}

extension TopicSettings: WireObject {
    package static var zero: Self { Self(.events, partitions: 1, cleanup: .delete(retention: nil)) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        var isCompacted = cleanup == .compact
        var retention: Duration? = if case .delete(let time) = cleanup { time } else { nil }
        try field("topic", &topic, "The topic.")
        try field("partitions", &partitions, "The number of partitions.")
        try field("compacted", &isCompacted, "Whether only the newest record of a key is kept.")
        try field("retention", &retention, "How long records are kept.")
        cleanup = isCompacted ? .compact : .delete(retention: retention)
    }
}
