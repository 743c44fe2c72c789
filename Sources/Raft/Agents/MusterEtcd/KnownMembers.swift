internal import MusterAgent

/// The client URLs of the members, as a node without a server has last learned them.
///
/// Such a node may wait for months until it replaces a member, perhaps the one in `--etcd-other`. The
/// log has only peer URLs, at which an agent cannot ask if the peers have an authority of their own.
struct KnownMembers: Sendable {
    private let file: SupervisorFile

    init(in folder: String) {
        file = SupervisorFile(
            folder + "/muster-etcd-members",
            heading: "The client URLs at which Muster's agent has last seen etcd's members.")
    }

    /// The agent sends its credentials there, so the file counts only if this user has written it.
    var urls: [String] {
        LocalFile.isOwn(file.path) ? file.variables?.filter(EtcdOptions.isURL) ?? [] : []
    }

    func store(_ new: [String]) throws(LocalProblem) {
        if new != urls { try file.write(new) }
    }
}
