import MusterCore
import MusterModel
import Testing

/// Rule 6.16: an agent reports that the list of its engine does not lead to its server.
struct AddressRepairTests {
    private var scene = ReportScene()
    private let node = ReportScene.voters[1]

    init() { scene.state.policy?.setModes(.act) }

    private var pending: IssuedCommand? { scene.state.nodes[node]?.addressCorrection?.outstanding }

    private mutating func report(_ change: NodeProblem.AddressChange) {
        var problem = NodeProblem(
            untyped: .addressWrong, group: ReportScene.group, "it listens elsewhere")
        problem.addressChange = change
        var report = GroupsReport(observer: VotingGroup.identity(node), groups: [])
        report.problems = [problem]
        scene.decide(.fact(.groupObserved(report)))
        scene.wake()
    }

    private mutating func answer(isDone: Bool) throws {
        let report = CommandReport(
            command: try #require(pending).id, executor: VotingGroup.identity(node), detail: "")
        scene.decide(.fact(isDone ? .commandSucceeded(report) : .commandOutcomeUnknown(report)))
    }

    @Test mutating func `a server that has moved gets one command, which overwrites nothing`()
        throws
    {
        report(.server)
        #expect(pending?.command.action == .updateAddress(overwrites: false))
        #expect(scene.state.commandsToRepublish.map(\.id) == [pending?.id])
        scene.pass(seconds: 5)
        try answer(isDone: true)
        scene.pass(seconds: 15)
        #expect(scene.commands.count == 1)
    }

    @Test(arguments: ["no policy", "observe", "propose", "pause", "hold"])
    mutating func `automation that does not act sends none`(cause: String) {
        switch cause {
        case "no policy": scene.state.policy = nil
        case "pause": scene.ask(.pause(lasting: .seconds(600)))
        case "hold": scene.ask(.hold(node: node, lasting: .seconds(600)))
        default: scene.state.policy?.setModes(cause == "observe" ? .observe : .propose)
        }
        report(.server)
        scene.pass(seconds: 15)
        #expect(scene.commands == [])
        #expect(scene.advice.contains(.readdress(node: node)) == (cause != "no policy"))
    }

    @Test mutating func `a list that somebody has changed is overwritten only on request`() throws {
        #expect(scene.ask(.readdress(node: node)) == .unsupported)
        report(.list)
        scene.pass(seconds: 15)
        #expect(scene.commands == [] && scene.ask(.readdress(node: node)) == nil)
        #expect(pending?.command.action == .updateAddress(overwrites: true))
        #expect(scene.state.requests.last?.outcome == .accepted)
        try answer(isDone: true)
        #expect(scene.state.requests.last?.outcome == .completed)
    }

    @Test mutating func `a request whose command gets no answer fails`() {
        report(.list)
        scene.ask(.readdress(node: node))
        scene.pass(seconds: 60)
        #expect(
            scene.state.requests.last?.outcome == .failed(.attemptsUsedUp(node, 1, "updateAddress"))
        )
    }

    @Test mutating func `the pause doubles after each failure`() throws {
        report(.server)
        for pause in [10, 20, 40] {
            try answer(isDone: false)
            scene.pass(seconds: pause - 1)
            #expect(pending == nil)
            scene.pass(seconds: 1)
        }
        #expect(scene.commands.count == 4)
    }
}
