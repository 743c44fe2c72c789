import MusterModel
package import MusterRuntime
import MusterViews
import Synchronization

/// The requests sent so far, to explain what continues after Ctrl-C.
package final class SentRequests: Sendable {
    private struct Entry {
        let request: Request
        let cluster: ClusterID?
        let isInList: Bool
        /// Whether the log has confirmed it. Before that, it may have the request already.
        var isConfirmed = false
    }

    private let requests = Mutex<[Entry]>([])

    package init() {}

    /// Notes a request that is sent now.
    ///
    /// - Parameter cluster: the cluster that commands have to name; nil: none.
    func begin(_ request: Request, of cluster: ClusterID?, inList: Bool) {
        requests.withLock { entries in
            // A command asks for a permit again only after a refusal.
            entries.removeAll {
                request.action.asksForPermit && $0.request.action == request.action
            }
            entries.append(Entry(request: request, cluster: cluster, isInList: inList))
        }
    }

    func confirm(_ id: RequestID) {
        requests.withLock { entries in
            for index in entries.indices where entries[index].request.id == id {
                entries[index].isConfirmed = true
            }
        }
    }

    /// How to follow and cancel the requests.
    package var words: EscapedText {
        let sent = requests.withLock { $0 }
        if sent.isEmpty { return "stopped; no request was sent" }
        let lines = sent.map { entry -> EscapedText in
            let (request, cluster) = (entry.request, entry.cluster)
            let wish = Messages.asked(request.action, inList: entry.isInList)
            let wait = CommandText(
                "wait", options: ["--for", "request/\(request.id.text)=ended"], of: cluster)
            if !entry.isConfirmed {
                return """
                    \(wish): the log has not confirmed the request, but it \
                    may have it
                      find out: \(wait.description)
                    """
            }
            let follow: EscapedText = """
                \(wish): the request was sent and continues
                  follow it: \(wait.description)
                """
            if request.action.asksForPermit, let node = request.action.node,
                let name = request.claimName
            {
                let release = CommandText(.named(name, .release(node: node)), of: cluster)
                return follow
                    + "\n  if you will not stop the node, take it back: \(release.description)"
            }
            guard request.action.beginsChange, var node = request.action.node else { return follow }
            // In a list, a replacement ends with the join of the new node.
            if entry.isInList, case .replace(_, let successor?) = request.action {
                node = successor
            }
            return follow
                + "\n  cancel it: \(CommandText(.cancel(node: node), of: cluster).description)"
        }
        return EscapedText.joined(lines, by: "\n")
    }
}

extension Request.Action {
    /// Whether it starts a change of members, which can be cancelled.
    fileprivate var beginsChange: Bool {
        switch self {
        case .add, .remove, .replace, .promote, .demote, .transfer, .retry, .approve: true
        case .configure, .cancel, .cancelMove, .extend, .hold, .release, .drain, .move, .place,
            .pause, .resume,
            .adopt, .permit, .finish,
            .forget, .readdress, .named:
            false
        }
    }
}
