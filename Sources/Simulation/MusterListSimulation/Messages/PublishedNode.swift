package import MusterModel
internal import MusterWire

/// A record of the topic `members`, with the fields that the guide for services names.
package struct PublishedNode: Sendable {
    package var node: String
    package var seq: UInt64
    package var version: UInt64
    package var memberSince: UInt64?
    package var isSynced: Bool
    package var appended: Timestamp
    private let membership: String
    private let liveness: String
    private let labels: [String?]

    init(_ data: inout JSONObject, appended: Timestamp) throws(JSONReadError) {
        node = try data.required("node").string()
        seq = try data.required("seq").integer()
        version = try data.optionalNumber("version") ?? 0
        memberSince = try data.optionalNumber("memberSince")
        isSynced = try data.member("synced")?.bool() ?? false
        membership = try data.required("membership").string()
        liveness = try data.required("liveness").string()
        labels = [
            try data.optionalText("address").map { "address \($0)" },
            try data.optionalText("role").flatMap { $0 == "voter" ? nil : "role \($0)" },
            try data.optionalText("zone").map { "zone \($0)" },
        ]
        self.appended = appended
    }

    var isUp: Bool { liveness == "up" }

    /// What the record says about its node, such as `member since 2, up, synced`.
    package var meaning: String {
        let parts: [String?] = [
            membership + (memberSince.map { " since \($0)" } ?? ""), liveness,
            isSynced ? "synced" : nil,
        ]
        return (parts + labels).compactMap(\.self).joined(separator: ", ")
    }
}
