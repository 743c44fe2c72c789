package import MusterModel

extension Heartbeat: WireObject {
    package static var zero: Heartbeat { Heartbeat(identity: .zero, boot: .zero, copies: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        if isShort { return try visitShortForm(&field) }
        try field.kind(
            "muster.heartbeat.v1", &identity,
            "A node's sign of life, with the progress of its copies. Most heartbeats are not stored in the journal."
        )
        try field("boot", &boot, "The process.")
        try field("copies", &copies, default: [], "The copies to the node in progress.")
        try field(
            "serverStart", &serverStart,
            "A number that differs after each start of the node's server; absent if unknown.")
        try field(
            "answersQuestions", &answersQuestions, default: false,
            "Whether the sender answers the question in its record of the topic members. A permit then waits for the answer."
        )
        try field("answer", &answer, "The answer to that question.")
    }

    private mutating func visitShortForm<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&identity.node)
        try field("store", &identity.store, default: .unknown, "Its disk.")
        try field("start", &identity.start, default: .zero, "Its incarnation.")
        try field("copies", &copies, default: [], "The copy to the node in progress.")
        try visitMarkInList(&field)
    }

    /// The fields that only a list of members reads.
    mutating func visitMarkInList<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("process", &process, "In a list of members: the name of its process.")
        try field(
            "address", &address, default: "",
            "In a list of members: its address. A heartbeat from another address does not count.")
    }
}

extension CopyProgress: WireKeyed {
    package static let shape = SchemaShape("copy", "The progress of the copy of a group's data.")
    package static var zero: CopyProgress { CopyProgress(group: .zero, bytes: 0, bytesTotal: nil) }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("bytes", &bytes, "The number of copied bytes.")
        try field("bytesTotal", &bytesTotal, "The number of bytes to copy; absent if unknown.")
    }
}
