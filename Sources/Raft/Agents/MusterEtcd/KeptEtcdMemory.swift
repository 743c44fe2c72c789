internal import MusterAgent

/// The settings with which a kept etcd has last opened its data.
///
/// They are in the data directory. A service manager may give the agent a folder for its state, and
/// a copy there is found even if the setting `data` is wrong.
package struct KeptEtcdMemory: Sendable {
    private let stateFolder: String?

    private static let heading = "The settings with which Muster's agent has last run its server."

    /// - Parameter environment: the variables of this process.
    package init(_ environment: [String: String]) {
        stateFolder = environment["STATE_DIRECTORY"]?.split(separator: ":").first.map(String.init)
    }

    /// The stored settings, as far as the name of the node or the directory leads to them.
    package func recall(node: String?, data: String?) -> KeptEtcdSettings? {
        if let found = node.flatMap(file(of:)).flatMap(Self.settings) { return found }
        guard let data, var found = Self.settings(in: file(in: data)) else { return nil }
        // The directory may have been moved or copied.
        found.data = data
        return found
    }

    /// Removes the settings, because no keeper runs the server any more.
    package func forget(node: String, data: String) {
        for file in files(node, data) { file.remove() }
    }

    /// - Parameter replacing: whether they replace settings that are stored already.
    func store(_ settings: KeptEtcdSettings, replacing: Bool) throws(LocalProblem) {
        var stored = settings
        stored.data = try LocalFile.resolve(settings.data)
        for file in files(stored.node, stored.data) {
            let known = Self.settings(in: file)
            if known == stored || known != nil && !replacing { continue }
            try file.write(stored.variables)
            try LocalFile.keepNames(of: file.path)
        }
    }

    /// The file names a program, so it counts only if this user has written it.
    private static func settings(in file: SupervisorFile) -> KeptEtcdSettings? {
        LocalFile.isOwn(file.path) ? KeptEtcdSettings(in: file) : nil
    }

    private func files(_ node: String, _ data: String) -> [SupervisorFile] {
        [file(in: data), file(of: node)].compactMap(\.self)
    }

    private func file(in data: String) -> SupervisorFile {
        SupervisorFile(data + "/muster-kept", heading: Self.heading)
    }

    private func file(of node: String) -> SupervisorFile? {
        stateFolder.map { SupervisorFile("\($0)/muster-kept-\(node)", heading: Self.heading) }
    }
}
