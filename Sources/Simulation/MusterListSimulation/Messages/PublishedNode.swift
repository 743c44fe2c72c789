package import MusterModel
internal import MusterWire

/// A record of the topic `members`, with the fields that the guide for services names.
package struct PublishedNode: Sendable {
    package var node: String
    package var seq: UInt64
    package var version: UInt64
    package var memberSince: UInt64?
    package var isSynced: Bool
    package var liveness: String
    package var isWatched: Bool
    /// Why it is not ready; nil if it is.
    package var notReady: String?
    /// The process that has the name.
    package var holder: NamedProcess
    /// The process that waits for the name.
    package var rival: NamedProcess?
    package var isRivalRefused = false
    package var labels: [String: String] = [:]
    package var appended: Timestamp
    private let membership: String
    private let details: [String?]

    init(_ data: inout JSONObject, appended: Timestamp) throws(JSONReadError) {
        node = try data.required("node").string()
        seq = try data.required("seq").integer()
        version = try data.optionalNumber("version") ?? 0
        memberSince = try data.optionalNumber("memberSince")
        isSynced = try data.member("synced")?.bool() ?? false
        membership = try data.required("membership").string()
        liveness = try data.required("liveness").string()
        isWatched = try data.member("watched")?.bool() ?? false
        // The records of a Raft cluster do not say it.
        let isReady = try data.member("ready")?.bool() ?? true
        notReady = isReady ? nil : try data.required("notReady").string()
        holder = try NamedProcess(&data)
        if var other = try data.member("rival")?.object() {
            rival = try NamedProcess(&other)
            isRivalRefused = try other.member("refused")?.bool() ?? false
        }
        for (name, value) in try data.member("labels")?.object().members ?? [] {
            labels[name.string] = try value.string()
        }
        details = [
            try data.optionalText("address").map { "address \($0)" },
            try data.optionalText("role").flatMap { $0 == "voter" ? nil : "role \($0)" },
            try data.optionalText("zone").map { "zone \($0)" },
        ]
        self.appended = appended
    }

    var isUp: Bool { liveness == "up" }
    var isMember: Bool { memberSince != nil }

    /// What the record says about its node, such as `member since 2, up, synced`.
    package var meaning: String {
        let parts: [String?] = [
            membership + (memberSince.map { " since \($0)" } ?? ""), liveness,
            isSynced ? "synced" : nil,
        ]
        return (parts + details).compactMap(\.self).joined(separator: ", ")
    }
}
