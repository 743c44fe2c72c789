internal import MusterList
internal import MusterListMessages
internal import MusterValues

/// Why does a node wait, and what can a person do?
struct NodeAdvice {
    private let record: ListMemberRecord

    init(_ record: ListMemberRecord) { self.record = record }

    private var node: NodeID { record.node }
    private var adopt: String { command("adopt --identity-of") }

    /// For a process that waits for the name that the record's process has.
    func forRival(isRefused: Bool) -> String {
        let holder = "another process" + (record.address.isEmpty ? "" : " at \(record.address)")
        return isRefused
            ? "this process is refused: \(holder) runs as \(node) in \(record.cluster), and keeps that name. "
                + "Give one of them another name; until then, this one waits for the other's end"
            : "\(node) is still known as \(holder); this one gets the name when the other has been silent for its lease"
    }

    /// For the process of the record; nil if nothing keeps it waiting.
    func forHolder(on disk: NodeDisk) -> String? {
        if record.notReady == .displaced, record.rival == nil {
            return "\(node) gets no traffic, because another node has its address or its disk; "
                + "\(command("why")) names that node"
        }
        guard let code = record.refusal?.code, !record.isSynced else { return nil }
        let reason =
            switch code {
            case .ownData: ownData(on: disk)
            case .noSource:
                "it has no data, and no member with the data is free to give a copy. "
                    + "Only if the data is lost for good, \(adopt) goes on without it"
            case .excluded: "an operator has taken it out. \(command("add")) lets it join again"
            case .notListed: "the list takes only listed nodes. \(command("add")) lets it join"
            default:
                "the list refuses with the code \(code.rawValue), which \(command("why")) explains"
            }
        return "\(node) waits: \(reason)"
    }

    private func ownData(on disk: NodeDisk) -> String {
        let origin =
            if let owner = disk.otherOwner {
                "its folder belongs to \(owner)"
            } else if let founded = disk.founded, founded != record.founded {
                "its data is from an earlier list with this name, whose log is lost or is another one"
            } else if disk.founded != nil {
                "its data may be out of date, because the list has gone on without it"
            } else {
                "it has data of its own"
            }
        if record.founded == nil { return "\(origin). \(adopt) makes that the data of the list" }
        return "\(origin). \(command("add")) replaces that with a copy from a member. "
            + "\(adopt) makes it the data of the list instead, which other members may have to copy"
    }

    private func command(_ words: String) -> String {
        "`muster \(words) \(node) --cluster \(record.cluster)`"
    }
}
