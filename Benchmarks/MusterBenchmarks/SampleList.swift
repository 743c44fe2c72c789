import MusterLog
import MusterModel
import MusterWire

/// The messages of a cluster whose members follow from lifecycle events.
struct SampleList {
    private let cluster: ClusterID

    init(_ name: String) { cluster = ClusterID(unchecked: name) }

    /// The request that creates the cluster.
    var configured: NewRecord {
        let request = Request(
            id: RequestID(unchecked: "first"), principal: Principal(unchecked: "bench"), reason: "",
            validFor: Request.validityDefault, onlyAt: nil, overrides: [],
            action: .configure(.choosingMemberList))
        return record(.request(request), id: 0)
    }

    /// An event of the node with this number. The names of nodes come in no order, like those of pods.
    func event(_ kind: LifecycleEvent.Kind, of number: Int) -> NewRecord {
        let suffix = Hash.hex(UInt64(number) &* 0x9E37_79B9_7F4A_7C15).prefix(10)
        let event = LifecycleEvent(kind, of: NodeID(unchecked: "w-" + suffix))
        return record(.fact(.lifecycle(event)), id: number)
    }

    private func record(_ content: InputMessage.Content, id: Int) -> NewRecord {
        NewRecord(
            InputMessage(cluster, content).outgoing(EventOrigin(id: "\(id)", source: "/bench")))
    }
}
