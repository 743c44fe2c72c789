internal import MusterCore
internal import MusterModel
internal import MusterVerdicts

/// Looks up the advice on one problem, without a scan of the advice for all nodes.
///
/// Subjects have no order, so they cannot be keys of a `SortedMap`. The advice is filed under the name of
/// its node or group instead, each of which has only a few entries.
struct AdviceIndex {
    private var entriesByName = SortedMap<String, [ProblemAdvice]>()

    init(_ entries: [ProblemAdvice]) {
        for entry in entries {
            entriesByName.update(Self.nodeOrGroupName(of: entry.subject), default: []) {
                $0.append(entry)
            }
        }
    }

    func advice(on subject: ProblemAdvice.Subject) -> [Advice] {
        let entries = entriesByName[Self.nodeOrGroupName(of: subject)] ?? []
        return entries.filter { $0.subject == subject }.map(\.advice)
    }

    /// The name under which the subject's advice is filed; empty for stuck work that belongs to no
    /// group.
    private static func nodeOrGroupName(of subject: ProblemAdvice.Subject) -> String {
        switch subject {
        case .node(let node), .removal(let node), .change(let node), .server(let node),
            .disk(let node), .stray(let node), .shortLog(let node), .lastCopies(let node):
            node.text
        case .stuckItem(let item): item.group?.text ?? ""
        }
    }
}
