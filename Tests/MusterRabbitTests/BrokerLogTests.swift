import Foundation
import MusterRabbit
import Testing

/// The lines have the form of the log of RabbitMQ 3.10.8.
@Suite struct BrokerLogTests {
    private static let damagedFile = [
        "BOOT FAILED", "===========", "Error during startup: {error,", "   {{shutdown,",
        "     {failed_to_start_child,ra_log_sup,", "      {shutdown,",
        "       {failed_to_start_child,ra_log_wal,",
        "        {unknown_wal_file_format,<<0,0,0,0>>,0}}}}},",
        "    {child,undefined,quorum_queues}}}", "", "  crasher:",
    ]
    private static let exception = [
        "BOOT FAILED", "===========", "Exception during startup:", "",
        "error:{badmatch,{error,eacces}}", "", "    rabbit:start/2, line 900",
    ]

    private func failure(in messages: [String]) throws -> BootFailure? {
        try read(\.bootFailure, in: messages)
    }

    private func read<Fact>(_ fact: (BrokerLog) -> Fact, in messages: [String]) throws -> Fact {
        let file = FileManager.default.temporaryDirectory.appending(path: "muster-log-\(UUID())")
        let lines = messages.map { "2026-01-01 10:00:00.169446+00:00 [error] <0.223.0> \($0)\n" }
        try Data(lines.joined().utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }  // a leftover does no harm
        return fact(BrokerLog(path: file.path()))
    }

    @Test func `only the last run tells how the broker has ended`() throws {
        let (start, stop) = (
            "Server startup complete; 0 plugins started.", "RabbitMQ is asked to stop..."
        )
        #expect(try read(\.ending, in: [start, stop]) == .orderly)
        #expect(try read(\.ending, in: [start, stop, start]) == .sudden)
        #expect(try read(\.ending, in: ["accepting AMQP connection"]) == nil)
    }

    @Test func `a crash matters only until the start has finished`() throws {
        let start = [
            "Starting RabbitMQ 3.10.8 on Erlang 25.2.3 [jit]", "    reason: {{badmatch,#{}},",
            "             [{rabbit_queue_index,scan_queue_segments,3,",
        ]
        #expect(
            try read(\.crashDuringStart, in: start)
                == "badmatch rabbit_queue_index scan_queue_segments 3")
        #expect(try read(\.crashDuringStart, in: start + ["Server startup complete"]) == nil)
    }

    @Test func `the innermost error of the last start is the cause`() throws {
        let damage = try #require(try failure(in: Self.exception + Self.damagedFile))
        #expect(damage.words == "ra_log_wal, unknown_wal_file_format,<<0,0,0,0>>,0")
        #expect(damage.kind == .damagedData)

        let other = try #require(try failure(in: Self.exception))
        #expect(other.words == "error:badmatch,error,eacces" && other.kind == .other)
    }

    @Test func `a failed start of Mnesia has the reason that Mnesia gave`() throws {
        let reason = [
            " ** FATAL ** Failed to merge schema: {aborted,", "   {combine_error,schema,",
        ]
        let start = [
            "BOOT FAILED", "===========", "Exception during startup:", "",
            "error:{badmatch,{error,{normal,{mnesia_app,start,[normal,[]]}}}}", "",
        ]
        #expect(try failure(in: reason + start)?.kind == .outdatedSchema)
        #expect(try failure(in: reason + start + start)?.kind == .other)
    }

    @Test(arguments: ["rabbit@m5", "rabbit@m1"])
    func `only a broker's own outdated table shows that its disk was replaced`(_ owner: String)
        throws
    {
        let table = "tracked_connection_table_per_user_on_node_\(owner)"
        let lines = [
            " ** FATAL ** Failed to merge schema: Bad cookie in table definition \(table): rabbit@m5 = {cstruct,\(table),set",
            "BOOT FAILED", "===========", "Exception during startup:", "",
            "error:{badmatch,{error,{normal,{mnesia_app,start,[normal,[]]}}}}", "",
        ]
        #expect(try failure(in: lines)?.kind == (owner == "rabbit@m5" ? .replacedDisk : .other))
    }

    @Test func `an error of an earlier start does not explain an interrupted one`() throws {
        let start = ["Starting RabbitMQ 3.10.8 on Erlang 25.2.3 [jit]"]
        #expect(try failure(in: Self.damagedFile + start) == nil)
    }

    @Test func `a later start that has worked ends the failure`() throws {
        let start = ["Server startup complete; 0 plugins started."]
        #expect(try failure(in: Self.damagedFile + start) == nil)
    }

    @Test func `a log that is missing or cut off gives no cause`() throws {
        #expect(BrokerLog(path: "/nonexistent/broker.log").bootFailure == nil)
        #expect(try failure(in: ["BOOT FAILED"]) == nil)
    }
}
