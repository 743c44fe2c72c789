package import MusterModel

/// The store and the node name that belong to an etcd member.
///
/// etcd knows no stores. The binding is therefore a key in etcd, `PREFIX/members/ID`. It is written
/// once, by the agent that adds the member or by the agent of an existing member. It is replicated
/// like the configuration, so every leader's agent reads the same value.
///
/// etcd chooses the id of a member when it adds the member. The agent may die before
/// it writes the binding. The expected store is therefore written to `PREFIX/expected/URL` first.
/// It applies to a member with this peer URL that has no name and no binding.
package struct EtcdBinding: Hashable, Sendable {
    package var node: String
    package var store: StoreID

    /// The value in etcd.
    package var text: String { "\(store) \(node)" }

    package init(node: String, store: StoreID) {
        self.node = node
        self.store = store
    }

    /// nil if the text is invalid, or if Muster would not accept the name.
    package init?(text: String) {
        let parts = text.split(separator: " ", maxSplits: 1)
        guard parts.count == 2, let store = Identifier(hex: String(parts[0])),
            // The reason does not matter: no agent has written this value.
            (try? NodeID(String(parts[1]))) != nil
        else { return nil }
        self.init(node: String(parts[1]), store: store)
    }
}

/// Everything that agents have written to etcd about the current members.
package struct EtcdBindings: Sendable {
    static let bound = "members/"
    static let expected = "expected/"
    static let places = "reached/"
    static let restored = "restored"

    /// By member id, including expected bindings.
    private(set) var byID: [UInt64: EtcdBinding] = [:]
    /// The expected bindings of members that have no other, with their peer URLs.
    private(set) var unwritten: [(id: UInt64, binding: EtcdBinding, peer: String)] = []
    /// The HTTP addresses that agents have published, by member id.
    private(set) var places: [UInt64: String] = [:]
    /// How often the data was restored; see `EtcdPast`.
    private(set) var restored: String?
    /// Keys with invalid values.
    private(set) var invalid: [String] = []

    /// - Parameter pairs: keys and values in etcd.
    package init(_ pairs: [(String, String)], prefix: String, members: [EtcdMember]) {
        var expected: [String: EtcdBinding] = [:]
        for (key, value) in pairs where key.hasPrefix(prefix) {
            let name = key.dropFirst(prefix.count)
            if name == Self.restored {
                restored = value
            } else if name.hasPrefix(Self.places) {
                let id = UInt64(name.dropFirst(Self.places.count), radix: 16)
                if let id, EtcdOptions.isURL(value) {
                    places[id] = value
                } else {
                    invalid.append(key)
                }
            } else if let binding = EtcdBinding(text: value) {
                if name.hasPrefix(Self.expected) {
                    expected[String(name.dropFirst(Self.expected.count))] = binding
                } else if name.hasPrefix(Self.bound),
                    let id = UInt64(name.dropFirst(Self.bound.count), radix: 16)
                {
                    byID[id] = binding
                }
            } else {
                invalid.append(key)
            }
        }
        add(expected, members)
    }

    /// Adds the expected stores of members that have no name and no binding yet.
    ///
    /// - Parameter expected: by peer URL.
    mutating func add(_ expected: [String: EtcdBinding], _ members: [EtcdMember]) {
        for member in members where byID[member.id] == nil && member.name.isEmpty {
            guard let peer = member.peers.first(where: { expected[$0] != nil }),
                let binding = expected[peer]
            else { continue }
            byID[member.id] = binding
            unwritten.append((member.id, binding, peer))
        }
    }
}
