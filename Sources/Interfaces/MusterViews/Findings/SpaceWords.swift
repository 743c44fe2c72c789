internal import MusterAllocator
internal import MusterModel

/// The words for a nearly full disk that no move can help.
struct SpaceWords {
    let node: NodeID
    let space: DiskSpace

    func wording(_ obstacle: ReliefChooser.Obstacle) -> Wording {
        switch obstacle {
        case .sizesUnknown:
            wording("the sizes of its replicas are unknown", or: "let the agents report the sizes")
        case .noRoom:
            wording("no other node can take one of its replicas", or: "add a node")
        case .noRoomInZone(""):
            wording(
                "no other node without a zone can take one of its replicas",
                or: "add a node without a zone")
        case .noRoomInZone(let zone):
            wording(
                "no other node in the zone \(zone) can take one of its replicas",
                or: "add a node in the zone \(zone)")
        }
    }

    private func wording(_ reason: String, or alternative: String) -> Wording {
        Wording(
            "the disk of \(node.text) is nearly full, with \(byteCount(space.free)) of "
                + "\(byteCount(space.total)) free, and \(reason)",
            ["free or add space on \(node.text), or \(alternative)"])
    }
}
