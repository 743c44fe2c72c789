import MusterCommandLine
import MusterFollow
import MusterList
import MusterListMessages
import MusterMember
import MusterRuntime
import MusterValues
import Testing

struct ListFormatTests {
    private func record(_ name: String, address: String, label: String = "gold") throws
        -> ListMemberRecord
    {
        var node = ListedNode(NodeID(unchecked: name), at: .zero)
        (node.memberSince, node.isSynced) = (MembershipVersion(1), true)
        (node.profile.mark.address, node.profile.zone) = (address, "west")
        node.profile.labels = try Labels(parsing: ["tier=\(label)"])
        return ListMemberRecord(
            node, in: MemberList(id: ClusterID(unchecked: "web"), genesis: .zero))
    }

    private func endpoints(_ records: [ListMemberRecord]) -> Endpoints {
        Endpoints(
            ListMemberRecord.membership(
                of: records, records.map(\.shown), in: ClusterID(unchecked: "web")))
    }

    private func lines(_ pattern: String, _ records: ListMemberRecord...) throws
        -> ListFormat.Rendered
    {
        ListFormat.lines(try LinePattern(pattern)).render(endpoints(records))
    }

    @Test func `a line has the values of its member, and other braces stay`() throws {
        let pattern = #"{node} {address} {host} {port} {zone} {label.tier} { } ${var} {"a":1} {2}"#
        let rendered = try lines(pattern, record("n1", address: "[::1]:80"))
        #expect(rendered.text == #"n1 [::1]:80 ::1 80 west gold { } ${var} {"a":1} {2}"# + "\n")
    }

    @Test(arguments: ["{adress}", "{labels}", "{label.}"])
    func `an unknown placeholder is refused`(_ pattern: String) {
        #expect(throws: CommandError.self) { try LinePattern(pattern) }
    }

    @Test(arguments: [
        "a:80; return 200", "a:80 backup", "a:80}", "a:80#", "$(id)", "`id`", "a\"b", "a'b",
        "-oProxy",
        "a,b", "[a];[b]:80", "a\\", "a\u{A0}b", "",
    ])
    func `a member whose text could change the file is left out`(_ text: String) throws {
        let good = try record("n2", address: "b:80")
        for bad in [
            try record("n1", address: text), try record("n1", address: "a:80", label: text),
        ] {
            let rendered = try lines("server {address} {label.tier};", bad, good)
            #expect(rendered.text == "server b:80 gold;\n")
            #expect(rendered.omissions.count == 1 && rendered.count == 1)
        }
    }

    @Test func `no label of a node steers Prometheus`() throws {
        var member = try record("n1", address: "a:80")
        member.labels = try Labels(parsing: ["__address__=b:1", "app.io/name=x"])
        let expected = """
            [{"targets":["a:80"],"labels":{"__meta_muster_cluster":"web","__meta_muster_label___address__":"b:1",\
            "__meta_muster_label_app_io_name":"x","__meta_muster_node":"n1","__meta_muster_zone":"west"}}]

            """
        #expect(ListFormat.prometheus.render(endpoints([member])).text == expected)
    }

    @Test func `silent members stay only while they are most, and not replaced`() throws {
        func names(_ reasons: [NotReady?], hasOutage: Bool) throws -> [String] {
            let records = try reasons.enumerated().map { place, reason in
                var member = try record("n\(place)", address: "a:\(place)")
                (member.notReady, member.hasOutage) = (reason, hasOutage)
                return member
            }
            return endpoints(records).members.map(\.node)
        }
        let most: [NotReady?] = [nil, .silent, .silent, .down, .drained, .leaving]
        #expect(try names(most, hasOutage: true) == ["n0", "n1", "n2"])
        #expect(try names(most, hasOutage: false) == ["n0"])
        #expect(try names([nil, .silent, .down, .down], hasOutage: true) == ["n0"])
    }

    @Test func `a list is whole only with as many members as its newest record counts`() throws {
        var (first, second) = (try record("n1", address: "a:80"), try record("n2", address: "b:80"))
        (first.memberCount, second.memberCount, second.sequence) = (1, 2, SequenceNumber(2))
        #expect(ListMemberRecord.areWhole([first]) && ListMemberRecord.areWhole([first, second]))
        #expect(!ListMemberRecord.areWhole([second]))
    }
}
