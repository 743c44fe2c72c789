internal import MusterList
internal import MusterModel

/// How far a list relies on a node, in words.
struct StandingWords {
    let node: ListedNode

    /// `yes`, or `no` with the reason.
    var readiness: String { whyNotReady.map { "no: \($0)" } ?? "yes" }

    /// A few words; nil if it is ready.
    var whyNotReady: String? {
        switch node.notReady {
        case nil: nil
        case .notMember: "not a member"
        case .leaving: "leaving"
        case .down: "down"
        case .drained: "drained by " + node.drains.all.map(\.label).joined(separator: " and ")
        case .displaced:
            "displaced by " + (node.displacement?.newcomer(beside: node.name) ?? "a new process")
        case .notSynced: "not synced"
        case .unready:
            "unready" + (node.profile.unreadyReason?.unlessEmpty.map { " (\($0))" } ?? "")
        case .silent: "silent"
        }
    }

    /// Nil if no other process waits for its name.
    var rival: String? {
        node.rival.map { rival in
            let (other, holder) = (
                ListSentences.words(rival.mark), ListSentences.words(node.profile.mark)
            )
            return rival.isRefused
                ? "another process\(other) has started as \(node.name), and is refused, because \(node.name)\(holder) is still heard"
                : "another process\(other) has started as \(node.name), and gets the name unless \(node.name)\(holder) is heard again"
        }
    }

    /// Nil if no other node has its address or its disk.
    var displacement: String? {
        node.displacement.map { displacement in
            let object =
                switch displacement.from {
                case .address: "the address \(node.profile.address)"
                case .disk: "the disk \(node.profile.store ?? .unknown)"
                }
            let newcomer = displacement.newcomer(beside: node.name)
            return "\(node.name) is displaced: \(newcomer) has started with \(object)"
        }
    }

    /// Nil if nothing is unusual about its data.
    var data: String? {
        if node.mayHaveNewestData {
            return "it may have the newest data, so only a person removes it"
        }
        return node.isDataUnconfirmed
            ? "its data is unconfirmed, so it is the last choice as a source" : nil
    }

    /// Everything that is unusual, as parts of a sentence about the node.
    var remarks: [String] {
        let isPlain = [nil, .notMember, .down, .silent, .drained].contains(node.notReady)
        let others = [
            isPlain || node.displacement != nil
                ? nil : whyNotReady.map { "it is not ready: \($0)" },
            displacement, rival, data,
            node.replacement.map { "it is removed as soon as \($0.successor) is a member" },
        ]
        return node.drains.all.map { "it is drained by \($0.label)" } + others.compactMap(\.self)
    }
}

extension Displacement {
    /// Who has displaced the node. A rival has the name of the node itself.
    func newcomer(beside node: NodeID) -> String { by == node ? "a new process" : by.text }
}
