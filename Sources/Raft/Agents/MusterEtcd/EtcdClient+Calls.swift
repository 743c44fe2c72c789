internal import MusterModel
internal import MusterWire
internal import Synchronization

extension EtcdClient {
    func status(_ url: String) async throws(Problem) -> EtcdStatus {
        try await call(url, "maintenance/status", read: EtcdStatus.init(reading:))
    }

    /// The status of the member that answers, also if it may be that of another node.
    func statusOfAny(_ url: String) async throws(Problem) -> EtcdStatus {
        try await call(
            url, "maintenance/status", isChecked: false, read: EtcdStatus.init(reading:))
    }

    func members(_ url: String) async throws(Problem) -> EtcdMemberList {
        try await call(url, "cluster/member/list", read: EtcdMember.list)
    }

    /// The member list in the memory of that member.
    package func memberList(_ url: String) async throws(Problem) -> [EtcdMember] {
        try await members(url).members
    }

    /// The client URLs of all members, as the server at this peer URL knows them. It answers even if
    /// the cluster has no majority.
    func clientURLs(knownAt peer: String) async throws(Problem) -> [String] {
        try await urls("clientURLs", knownAt: peer)
    }

    /// The same for the peer URLs, at which the members look for each other.
    ///
    /// - Parameter name: the member whose URLs are wanted; nil: all.
    func peerURLs(of name: String? = nil, knownAt peer: String) async throws(Problem) -> [String] {
        try await urls("peerURLs", of: name, knownAt: peer)
    }

    private func urls(_ kind: StaticString, of name: String? = nil, knownAt peer: String)
        async throws(Problem) -> [String]
    {
        let text = try await text(peer, "/members")
        do throws(JSONReadError) {
            return try JSONReader().read(Array(text.utf8), .input) {
                root throws(JSONReadError) -> [String] in
                try root.array().read { value throws(JSONReadError) -> [String] in
                    var member = try value.object()
                    if let name, try member.member("name")?.string() != name { return [] }
                    return try member.member(kind).map([String].init(reading:)) ?? []
                }.flatMap { $0 }.filter(EtcdOptions.isURL)
            }
        } catch {
            throw .garbled("\(peer) answers with no list of members: \(error)")
        }
    }

    /// A read that the leader answers only after it has contacted a majority.
    ///
    /// - Returns: the member that answered, and its term.
    func linearizableRead(_ url: String, _ prefix: String) async throws(Problem) -> ReadPoint {
        try await call(
            url, "kv/range", write: { $0.member("key", Self.base64(prefix + "agent")) }
        ) { object throws(JSONReadError) in
            var header = try object.required("header").object()
            return ReadPoint(
                cluster: try header.required("cluster_id").integer(),
                member: try header.required("member_id").integer(),
                term: try header.required("raft_term").integer())
        }
    }

    /// The result of a linearizable read.
    struct ReadPoint: Hashable, Sendable {
        var cluster: UInt64
        var member: UInt64
        var term: UInt64
    }

    /// The bindings of these members, read from the memory of the member that is asked.
    ///
    /// - Parameter isCurrent: whether a majority is contacted first, so that the result is not
    ///   older than the call.
    /// - Returns: the bindings, including expected ones.
    func bindings(
        _ url: String, _ prefix: String, of members: [EtcdMember],
        asMajorityHas isCurrent: Bool = false
    ) async throws(Problem) -> EtcdBindings {
        let pairs = try await range(
            url, from: prefix + EtcdBindings.expected, upTo: prefix + EtcdBindings.restored + "0",
            asMajorityHas: isCurrent)
        var found = EtcdBindings(pairs, prefix: prefix, members: members)
        found.add(expected.withLock { $0 }, members)
        return found
    }

    /// Writes a key. After this returns, a majority has the value.
    ///
    /// - Throws: an error if the write is refused or its result is unknown.
    package func put(_ url: String, key: String, value: String) async throws(Problem) {
        try await call(url, "kv/put") { writer in
            writer.member("key", Self.base64(key))
            writer.member("value", Self.base64(value))
        }
    }

    /// Writes an existing key again without changing its value.
    ///
    /// - Returns: the revision of that write.
    func touch(_ url: String, key: String) async throws(Problem) -> UInt64 {
        try await call(
            url, "kv/put",
            write: { writer in
                writer.member("key", Self.base64(key))
                writer.member("ignore_value", true)
            },
            read: { object throws(JSONReadError) in
                var header = try object.required("header").object()
                return try header.required("revision").integer()
            })
    }

    /// The revision of a key's last write on the member that is asked; 0 if it lacks the key.
    func revision(_ url: String, of key: String) async throws(Problem) -> UInt64 {
        try await call(
            url, "kv/range",
            write: { writer in
                writer.member("key", Self.base64(key))
                writer.member("serializable", true)
            },
            read: { object throws(JSONReadError) in
                try object.member("kvs")?.array().read { value throws(JSONReadError) -> UInt64 in
                    var pair = try value.object()
                    return try pair.required("mod_revision").integer()
                }.first ?? 0
            })
    }

    /// The keys in a range and their values, as stored by a majority or by the member that is asked.
    package func range(
        _ url: String, from start: String, upTo end: String, asMajorityHas isCurrent: Bool = true
    ) async throws(Problem) -> [(String, String)] {
        try await call(
            url, "kv/range",
            write: { writer in
                writer.member("key", Self.base64(start))
                writer.member("range_end", Self.base64(end))
                if !isCurrent { writer.member("serializable", true) }
            },
            read: Self.pairs)
    }

    /// Removes an expected store after the member was bound.
    func forget(_ url: String, _ prefix: String, peer: String) async throws(Problem) {
        try await call(url, "kv/deleterange") {
            $0.member("key", Self.base64(prefix + EtcdBindings.expected + peer))
        }
    }

    /// Removes the binding of a member.
    func unbind(_ url: String, _ prefix: String, _ id: UInt64) async throws(Problem) {
        try await call(url, "kv/deleterange") {
            $0.member("key", Self.base64(prefix + EtcdBindings.bound + String(id, radix: 16)))
        }
    }

    /// Writes the binding of a member, unless it has one.
    func bind(
        _ url: String, _ prefix: String, _ id: UInt64, to binding: EtcdBinding
    ) async throws(Problem) {
        let key = Self.base64(prefix + EtcdBindings.bound + String(id, radix: 16))
        try await call(url, "kv/txn") { writer in
            writer.name("compare")
            writer.array { writer in
                writer.object { writer in
                    writer.member("target", "VERSION")
                    writer.member("result", "EQUAL")
                    writer.member("key", key)
                    writer.member("version", "0")
                }
            }
            writer.name("success")
            writer.array { writer in
                writer.object { writer in
                    writer.name("requestPut")
                    writer.object { writer in
                        writer.member("key", key)
                        writer.member("value", Self.base64(binding.text))
                    }
                }
            }
        }
    }

    // MARK: Changes

    /// Adds a member.
    ///
    /// - Returns: its id.
    func add(_ url: String, peer: String, isLearner: Bool) async throws(Problem) -> UInt64 {
        try await call(
            url, "cluster/member/add",
            write: { writer in
                writer.member("peerURLs", [peer])
                writer.member("isLearner", isLearner)
            },
            read: { object throws(JSONReadError) in
                try EtcdMember(reading: object.required("member")).id
            })
    }

    /// `remove` or `promote`.
    func change(_ url: String, _ what: String, _ id: UInt64) async throws(Problem) {
        try await call(url, "cluster/member/" + what) { $0.member("ID", id) }
    }

    /// Changes the peer URL of a member.
    func move(_ url: String, _ id: UInt64, to peer: String) async throws(Problem) {
        try await call(url, "cluster/member/update") { writer in
            writer.member("ID", id)
            writer.member("peerURLs", [peer])
        }
    }

    func moveLeader(_ url: String, to id: UInt64) async throws(Problem) {
        try await call(url, "maintenance/transfer-leadership") { $0.member("targetID", id) }
    }

    // MARK: Forms

    static func base64(_ text: String) -> String { Base64.text(of: Array(text.utf8)) }

    private static func pairs(
        _ object: inout JSONObject
    ) throws(JSONReadError) -> [(String, String)] {
        try object.member("kvs")?.array().read { value throws(JSONReadError) -> (String, String) in
            var pair = try value.object()
            let key = try text(pair.required("key"))
            let value = try pair.member("value").map(text) ?? ""
            return (key, value)
        } ?? []
    }

    private static func text(_ value: JSONValue) throws(JSONReadError) -> String {
        guard let bytes = Base64.bytes(of: try value.string()) else {
            throw value.invalid("no base64")
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
