internal import MusterFindings
internal import MusterModel

extension DiskClearance {
    /// How a person gives the node an empty disk, without touching other data; or why that has to wait.
    ///
    /// - Parameter rest: the end of the sentence if the disk may be emptied.
    func sentence(of node: NodeID, then rest: String = "") -> String {
        func names(_ groups: [GroupID]) -> String { Messages.brief(groups.map(\.text)) }
        return switch self {
        case .mayBeEmptied:
            "stop the server of \(node) and move its data away (only the files of its Raft group, "
                + "such as etcd's folder \"member\", and no other data on that disk)" + rest
        case .neededBy(let groups):
            "keep the data of \(node) for now, because \(names(groups)) would lose the majority "
                + "without it; add voters there first"
        case .unconfirmedIn(let groups):
            "keep the data of \(node) until a leader has reported the members of \(names(groups))"
        case .reportedAsMemberOf(let groups):
            "keep the data of \(node), because the leader of \(names(groups)) reports this disk as a member"
        case .hasLastWritesOf(let groups):
            "keep the data of \(node) nevertheless, because it may have writes of \(names(groups)) that no other voter has"
        case .hasOnlyCopyOf(let groups):
            "keep the data of \(node), because no other node has a working copy of these "
                + "protected groups: \(groups.named)"
        }
    }
}
