package import MusterValues

extension LifecycleEvent {
    /// Visits the fields after the cluster. The schemas describe the full forms, which only `nodeDown` lacks.
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("store", &store, "Its disk. An event about another disk has no effect.")
        try field("start", &start, "Its incarnation. Messages of older ones have no effect.")
        switch kind {
        case .nodeUp:
            field.kind("muster.nodeUp.v1", "A process of a node has started.")
            try field("role", &role, "The role of the node.")
            try field("blank", &blank, "Whether the disk has no data.")
            try field("keepsData", &keepsData, "False if the node never keeps any data.")
            try field("address", &address, "The address for other nodes.")
            try field("zone", &zone, "The failure domain.")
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
        }
    }
}
