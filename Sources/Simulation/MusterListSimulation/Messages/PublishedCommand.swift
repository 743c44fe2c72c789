package import MusterModel
internal import MusterWire

/// A record of the topic `commands`, with the fields that the guide for services names.
package struct PublishedCommand: Sendable {
    package var id: String
    package var action: String
    package var node: String
    package var source: String?
    package var address: String?
    package var version: UInt64?
    package var mayOverwrite: Bool
    /// The disk and the process of the node, if the command names them.
    var store: String?
    var process: String?
    package var appended: Timestamp

    init(_ data: inout JSONObject, appended: Timestamp) throws(JSONReadError) {
        id = try data.required("command").string()
        action = try data.required("action").string()
        node = try data.required("node").string()
        source = try data.optionalText("source")
        address = try data.optionalText("address")
        version = try data.optionalNumber("version")
        mayOverwrite = try data.member("overwrite")?.bool() ?? false
        store = try data.optionalText("store")
        process = try data.optionalText("process")
        self.appended = appended
    }

    /// What the command means, such as `addMember n2 version 2`.
    package var meaning: String {
        let parts: [String?] = [
            action, node, source.map { "from \($0)" }, address.map { "at \($0)" },
            version.map { "version \($0)" },
        ]
        return parts.compactMap(\.self).joined(separator: " ")
    }
}
