package import MusterAgent
import MusterKafka
package import MusterModel
internal import MusterWire

/// What a formatted log directory says about its controller, from Kafka's file `meta.properties`.
package struct KraftDisk: Hashable, Sendable {
    /// The id of the Kafka cluster.
    package var cluster: String
    /// The number of the controller.
    package var id: Int32
    /// The id of the directory, which Kafka creates when it formats it. The node's store follows from
    /// it: see `KraftStore`.
    package var directory: StoreID

    /// The node that belongs to the disk.
    package var node: NodeID { seat.node }

    var seat: KraftSeat { KraftSeat(id: id, directory: directory) }

    private static let name = "/meta.properties"
    private static let keptName = "/muster-kafka"
    private static let bytesMax = 64 * 1024

    /// - Returns: nil if the directory is not formatted.
    /// - Throws: an error that says what is wrong with the file.
    package init?(in folder: String) throws(LocalProblem) { try self.init(folder + Self.name) }

    /// The disk of this store, which the agent has cleared and nobody has formatted since.
    ///
    /// - Returns: nil if there is none.
    init?(clearedIn folder: String, of store: StoreID) throws(LocalProblem) {
        try self.init(folder + Self.keptName)
        if !seat.carries(store) { return nil }
    }

    /// Keeps a copy of Kafka's file, because the disk is cleared before it is formatted again.
    static func keep(in folder: String) throws(LocalProblem) {
        let bytes = try LocalFile.content(of: folder + name, max: bytesMax)
        let copy = try LocalFile.replace(folder + keptName, with: bytes)
        try LocalFile.keepNames(of: copy.path)
    }

    private init?(_ path: String) throws(LocalProblem) {
        let bytes: [UInt8]
        do throws(LocalProblem) {
            bytes = try LocalFile.content(of: path, max: Self.bytesMax)
        } catch {
            if error.kind == .name { return nil }
            throw error
        }
        let properties = JavaProperties(bytes)
        guard let cluster = properties["cluster.id"],
            let id = properties["node.id"].flatMap({ Int32($0) }), id >= 0
        else { throw LocalProblem("\(path) names no cluster.id or no node.id", .name) }
        guard let directory = properties["directory.id"].flatMap(Self.directory(of:)) else {
            throw LocalProblem(
                "\(path) has no directory.id; start the controller once with Kafka 3.9 or later",
                .name)
        }
        self.cluster = cluster
        self.id = id
        self.directory = directory
    }

    /// Kafka writes ids as 22 characters of the URL-safe base64.
    private static func directory(of text: String) -> StoreID? {
        let usual = text.replacing("-", with: "+").replacing("_", with: "/") + "=="
        guard text.utf8.count == 22, let bytes = Base64.bytes(of: usual), bytes.count == 16 else {
            return nil
        }
        func word(_ part: ArraySlice<UInt8>) -> UInt64 { part.reduce(0) { $0 << 8 | UInt64($1) } }
        return StoreID(high: word(bytes[..<8]), low: word(bytes[8...]))
    }
}
