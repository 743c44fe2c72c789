package import MusterValues

/// What a list tells its services on the topic `commands`.
package struct ListCommand: Hashable, Sendable {
    /// The kind of command.
    package enum Action: Hashable, Sendable {
        /// The node has to copy the data, and to answer with `synced` or `syncFailed`.
        indirect case syncGroup(CopyOrder)
        case addMember(MemberChange)
        case removeMember(MemberChange)
    }

    package var id: CommandID
    package var node: NodeID
    package var action: Action

    package init(_ id: CommandID, _ node: NodeID, _ action: Action) {
        self.id = id
        self.node = node
        self.action = action
    }

    /// The version that it announces; nil for a copy.
    package var version: MembershipVersion? {
        switch action {
        case .syncGroup: nil
        case .addMember(let change), .removeMember(let change): change.version
        }
    }
}

/// The addition or the removal of a member.
package struct MemberChange: Hashable, Sendable {
    /// The version of the list after the change.
    package var version: MembershipVersion
    /// The disk of the node; nil if it was never stated.
    package var store: StoreID?
    /// The address of an added node; it may be empty.
    package var address: String

    package init(version: MembershipVersion, store: StoreID?, address: String = "") {
        self.version = version
        self.store = store
        self.address = address
    }
}
