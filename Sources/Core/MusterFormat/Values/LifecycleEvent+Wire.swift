package import MusterValues

extension LifecycleEvent {
    /// Visits the fields after the cluster. The schemas describe the full forms, where a message has one.
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("store", &store, "Its disk. An event about another disk has no effect.")
        try field("start", &start, "Its incarnation. Messages of older ones have no effect.")
        try field(
            "process", &process,
            "A name of its process that no other one has. An event about another process has no effect."
        )
        if kind != .nodeUp {
            try field(
                "address", &address.asAddress,
                "Its address. An event about another address has no effect.")
        }
        switch kind {
        case .nodeUp:
            field.kind("muster.nodeUp.v1", "A process of a node has started.")
            try field("role", &role, "The role of the node.")
            try field("blank", &blank, "Whether the disk has no data.")
            try field("address", &address.asAddress, "The address for other nodes.")
            try field("zone", &zone, "The failure domain.")
            try visitStartInList(&field)
        case .nodeDown:
            field.kind(
                "muster.nodeDown.v1",
                "The node is down, as it says itself or whoever watches it. This starts its removal delay. Only a list of members accepts it."
            )
            try field("reason", &reason, default: "", "The reason in the sender's words.")
        case .nodeLeaving:
            field.kind("muster.nodeLeaving.v1", "The node asks to leave the cluster.")
            try field("reason", &reason, default: "", "The reason in its words.")
        case .synced:
            field.kind("muster.synced.v1", "The node has the data.")
            try field("command", &command, "The command that has ordered the copy.")
        case .syncFailed:
            field.kind("muster.syncFailed.v1", "The copy has failed.")
            try field("reason", &reason, default: "", "The reason in its words.")
            try field("command", &command, "The command that has ordered the copy.")
        case .nodeReady:
            field.kind(
                "muster.nodeReady.v1",
                "The node is ready for traffic again. Only a list of members accepts it.")
        case .nodeUnready:
            field.kind(
                "muster.nodeUnready.v1",
                "The node is up, but not ready for traffic. Only a list of members accepts it.")
            try field("reason", &reason, default: "", "The reason in its words.")
        }
    }

    /// The fields of a `nodeUp` that only a list of members reads.
    package mutating func visitStartInList<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "keepsData", &keepsData, "In a list of members: false if the node never keeps any data."
        )
        try field("labels", &labels, "In a list of members: its labels.")
        try field(
            "lease", &lease,
            "In a list of members: how long its heartbeats count, from 1000 ms up to the policy's lease."
        )
        try field(
            "ready", &isReady, "In a list of members: false if it is not ready for traffic yet.")
        try field(
            "founded", &founded,
            "In a list of members: the value of founded in the list whose data the node has.")
    }
}

extension ProcessMark: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("store", &store, "Its disk; absent if it has stated none.")
        try field("start", &start, "The number of its start; absent if it has stated none.")
        try field("process", &process, "The name of its process; absent if it has stated none.")
        try field("address", &address, default: "", "Its address.")
    }
}
