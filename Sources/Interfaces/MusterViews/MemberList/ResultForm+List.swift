internal import MusterCommandLine
package import MusterModel

extension ResultForm.Member {
    private static var listVersionName: String { "listVersion" }

    /// The member that marks a row as one of a list of members.
    package static func listVersion(
        _ display: ResultDisplay = .hidden,
        _ value: @escaping @Sendable (Source) -> MembershipVersion?
    ) -> Self {
        Self(
            listVersionName, "the version of the list of members; absent in a Raft cluster",
            display, value: value
        ).unlessAllLackIt
    }

    /// The same member, which people do not see in a row with a `listVersion`. Programs still get it.
    package var onlyForRaft: Self { unless(ResultPath([Self.listVersionName])) }
}
