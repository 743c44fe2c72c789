import MusterAgent
import MusterModel
import MusterWire
import Testing

/// Rule 1.12: n3 has the id `former` on its former disk, and the id `present` on its present disk.
struct MemberNamingTests {
    private static let formerDisk = Identifier(high: 0, low: 31)
    private static let presentDisk = Identifier(high: 0, low: 32)

    /// - Parameters:
    ///   - view: the ids in the view of n1; empty if n1 does not lead.
    ///   - streams: the ids in each protected group.
    ///   - recordedDisk: the disk with which the journal lists n3.
    private func observe(view: [String], streams: [[String]], recordedDisk: StoreID) async throws
        -> NodeObservation
    {
        func members(_ ids: [String]) -> String {
            #""members":["# + ids.map { #"{"id":"\#($0)"}"# }.joined(separator: ",") + "]"
        }
        let state =
            view.isEmpty ? #""follower""# : #""leader","view":{"confirmed":true,\#(members(view))}"#
        let protected = streams.map { #"{"name":"s",\#(members($0))}"# }.joined(separator: ",")
        let text =
            #"{"blank":false,"id":"own","groups":[{"group":"g1","state":\#(state)}],"#
            + #""protected":[\#(protected)]}"#
        return try await TemporaryFolder.with { files in
            try files.program("observe", "echo '\(text)'")
            let hooks = HookExecutor(folder: try HookFolder(files.path), data: files.path)
            hooks.learn { surroundings(recordedDisk: recordedDisk) }
            return try await hooks.observe()
        }
    }

    @Test func `an agent does not vouch for the server of another node`() async throws {
        try await TemporaryFolder.with { files in
            let text =
                #"{"blank":false,"serverName":"n2","groups":[{"group":"g1","state":"follower"}]}"#
            try files.program("observe", "echo '\(text)'")
            let hooks = HookExecutor(folder: try HookFolder(files.path), data: files.path)
            func observe(as node: String) async throws -> NodeObservation {
                try await hooks.beside(NodeID(unchecked: node), of: ClusterID(unchecked: "c"))
                    .observe()
            }
            #expect(try await observe(as: "n2").groups.map(\.state) == [.follower])
            let error = await #expect(throws: ExecutorProblem.self) { try await observe(as: "n3") }
            guard case .blocked(let problem)? = error else { throw try #require(error) }
            #expect(problem.code == .wrongServer)
        }
    }

    @Test(arguments: [
        ("", "", true), (#""serverName":"n2","#, "", false), ("", #","contactAge":"0""#, false),
    ])
    func `hooks without contacts have to name their server`(
        name: String, contact: String, isWarned: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            let view = #"{"confirmed":true,"members":[{"node":"n2","role":"voter"\#(contact)}]}"#
            let text =
                #"{"blank":false,\#(name)"groups":[{"group":"g1","state":"leader","leader":"n2","view":\#(view)}]}"#
            try files.program("observe", "echo '\(text)'")
            let seen = try await HookExecutor(folder: try HookFolder(files.path), data: files.path)
                .observe()
            #expect(seen.problems.contains { $0.advice.contains("serverName") } == isWarned)
        }
    }

    private func surroundings(recordedDisk: StoreID) -> Surroundings {
        var inventory = Inventory()
        inventory.ids = [
            .init("former", store: Self.formerDisk), .init("present", store: Self.presentDisk),
        ]
        var entry = MemberRecord.GroupEntry(
            group: AgentWorld.group, role: .voter, leader: false, sync: nil)
        entry.store = recordedDisk == Self.presentDisk ? nil : recordedDisk
        var record = MemberRecord.zero
        (record.node, record.store) = (NodeID(unchecked: "n3"), Self.presentDisk)
        (record.inventory, record.groups) = (inventory, [entry])
        var members = MembersView()
        _ = members.update(with: record)
        return members.surroundings(
            of: NodeIdentity(node: AgentWorld.node, store: AgentWorld.store, start: Incarnation(1)))
    }

    private func copies(in seen: NodeObservation) -> [[String]] {
        (seen.protected ?? []).map { $0.copies.map(\.text) }
    }

    @Test(arguments: [["former", "present"], ["present", "former"]], [formerDisk, presentDisk])
    func `the present disk has the name in every list`(ids: [String], recordedDisk: StoreID)
        async throws
    {
        let seen = try await observe(
            view: ["own"] + ids, streams: [ids, ["former"], ["present"]], recordedDisk: recordedDisk
        )
        let members = try #require(seen.groups.first?.view).members.map(\.member)
        #expect(members.map(\.node.text) == ["n1", "n3", "unknown-former"])
        #expect(members.map(\.store) == [AgentWorld.store, Self.presentDisk, Self.formerDisk])
        #expect(copies(in: seen) == [["n3", "unknown-former"], ["unknown-former"], ["n3"]])
    }

    @Test func `a follower names the former disk as the journal does`() async throws {
        let before = try await observe(
            view: [], streams: [["former"]], recordedDisk: Self.formerDisk)
        let after = try await observe(
            view: [], streams: [["former"]], recordedDisk: Self.presentDisk)
        #expect(copies(in: before) == [["n3"]])
        #expect(copies(in: after) == [["unknown-former"]])
    }

    @Test func `the only member of a node has its name on a former disk too`() async throws {
        let seen = try await observe(
            view: ["own", "former"], streams: [], recordedDisk: Self.presentDisk)
        let member = try #require(seen.groups.first?.view?.members.last).member
        #expect(member.node.text == "n3" && member.store == Self.formerDisk)
    }
}
