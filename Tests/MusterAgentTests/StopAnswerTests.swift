import Foundation
import MusterAgent
import MusterModel
import MusterWire
import Testing

/// What an agent says about a stop of its server.
struct StopAnswerTests {
    private var world = AgentWorld()
    private let asked = Timestamp(milliseconds: 5)

    init() {
        world.observation = NodeObservation(blank: false)
        world.observation.serverStart = 1
        world.begin()
    }

    private mutating func ask(_ question: StopQuestion?) {
        var record = MemberRecord.zero
        (record.cluster, record.node) = (AgentWorld.cluster, world.identity.node)
        (record.store, record.start) = (world.identity.store, world.identity.start)
        record.question = question
        world.give(.member(record))
    }

    private var heartbeat: Heartbeat? {
        world.log.compactMap { if case .heartbeat(let beat) = $0.content { beat } else { nil } }
            .last
    }

    @Test mutating func `a question is answered at once, with a new observation and the check`() {
        #expect(heartbeat?.answersQuestions == true && heartbeat?.answer == nil)
        world.observation.serverStart = 2
        world.check = .refused("no")
        ask(StopQuestion(asked: asked, needsCheck: true))
        world.settle()
        let answer = heartbeat?.answer
        #expect(
            answer?.question == asked && answer?.serverStart == 2 && answer?.check == world.check)
    }

    @Test mutating func `an observation that began before the question does not answer it`() {
        world.now += world.loop.settings.observationInterval
        world.give()
        ask(StopQuestion(asked: asked, needsCheck: true))
        // The result of the observation that is under way.
        world.give(.observed(world.observation))
        world.performUnanswered()
        world.observation.serverStart = 2
        world.settle()
        let answers = world.log.compactMap {
            if case .heartbeat(let beat) = $0.content { beat.answer } else { nil }
        }
        #expect(answers.map(\.serverStart) == [2])
    }

    @Test mutating func `the answer follows the server, and ends with the question`() {
        ask(StopQuestion(asked: asked, needsCheck: false))
        world.settle()
        #expect(heartbeat?.answer?.server == .running && heartbeat?.answer?.check == nil)
        world.observation.problems = [NodeProblem(untyped: .serverDown, "it does not run")]
        world.wait(world.loop.settings.observationInterval)
        #expect(heartbeat?.answer?.server == .stopped)
        ask(nil)
        for _ in 0..<2 { world.wait(world.loop.settings.heartbeatInterval) }
        #expect(heartbeat?.answer == nil)
    }

    @Test func `the files of Linux and systemd tell the boot and a scheduled shutdown`()
        async throws
    {
        try await TemporaryFolder.with { root in
            func write(_ text: String, to name: String) throws {
                try FileManager.default.createDirectory(
                    at: URL(filePath: root.file(name)).deletingLastPathComponent(),
                    withIntermediateDirectories: true)
                try root.write(text.utf8, to: name)
            }
            func boot(_ id: String, firstProcess ticks: Int) throws -> UInt64? {
                try write(
                    "\(id)-8d1e-4f0b-9c53-0a6f1e2d3c4b\n", to: "proc/sys/kernel/random/boot_id")
                let fields = "S 0 1 1 0 -1 4194560 9 8 7 6 5 4 3 2 20 0 1 0 \(ticks) 170000 3000"
                try write("1 (an init) \(fields)\n", to: "proc/1/stat")
                return MachineFiles(root: root.path).read().start
            }
            let files = MachineFiles(root: root.path)
            #expect(files.read() == StopAnswer.Machine())
            let starts = try [
                boot("11111111", firstProcess: 4), boot("11111111", firstProcess: 4),
                boot("11111111", firstProcess: 900), boot("22222222", firstProcess: 4),
            ]
            #expect(starts[0] == starts[1] && Set(starts).count == 3)
            for (mode, shutsDown) in [("reboot", true), ("poweroff", true), ("dry-reboot", false)] {
                try write(
                    "USEC=1798550000000000\nWARN_WALL=1\nMODE=\(mode)\n",
                    to: "run/systemd/shutdown/scheduled")
                #expect(files.read().shutsDown == shutsDown)
            }
        }
    }
}
