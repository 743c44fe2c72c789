internal import MusterAgent

/// The peer URL of the node's server and its entry in etcd's member list, as they were when the two last fitted.
///
/// If they differ later, this tells which one has changed. A person who moves a member changes the list
/// first, and the agent must not undo that.
struct KnownAddress: Sendable {
    private let file: SupervisorFile

    init(in folder: String) {
        file = SupervisorFile(
            folder + "/muster-etcd-peer",
            heading: "The peer URL of this node, and those that etcd's list had for it then.")
    }

    /// Whether the server has another address than it had then, while the list is still the same.
    func hasMoved(to own: String, listed: [String]) -> Bool {
        guard LocalFile.isOwn(file.path), let known = file.variables else { return false }
        return known.first != own && Array(known.dropFirst()) == listed
    }

    func store(_ own: String, listed: [String]) throws(LocalProblem) {
        if file.variables != [own] + listed { try file.write([own] + listed) }
    }
}
