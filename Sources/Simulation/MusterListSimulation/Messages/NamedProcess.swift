internal import MusterWire

/// The fields by which a published record names a process. Each is nil if the record lacks it.
package struct NamedProcess: Equatable, Sendable {
    package var store: String?
    package var start: Int?
    package var process: String?
    package var address: String?

    init(_ data: inout JSONObject) throws(JSONReadError) {
        store = try data.optionalText("store")
        start = try data.member("start")?.integer(Int.self)
        process = try data.optionalText("process")
        address = try data.optionalText("address")
    }
}
