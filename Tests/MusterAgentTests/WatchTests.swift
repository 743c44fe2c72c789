import MusterAgent
import MusterModel
import MusterTesting
import Testing

/// Services that are observed from outside.
@Suite struct WatchTests {
    private let node = NodeID(unchecked: "n1")

    private func kind(_ fact: Fact?) -> String {
        switch fact {
        case .nodeReportedUp: "up"
        case .nodeReportedDown: "down"
        default: "-"
        }
    }

    @Test func `a service is reported up at once and regularly, and down after three failures`() {
        var loop = WatchLoop(
            observer: Principal(unchecked: "w"), failuresMax: 3, repeatEvery: .seconds(60))
        var said: [String] = []
        let results: [String?] =
            [nil, nil, "x", "x", nil, "x", "x", "x", "x", nil] + Array(repeating: nil, count: 12)
        for (second, failure) in results.enumerated() {
            said.append(kind(loop.probed(node, failure: failure, now: .seconds(second * 6))))
        }
        #expect(
            said == [
                "up", "-", "-", "-", "-", "-", "-", "down", "-", "up", "-", "-", "-", "-", "-", "-",
                "-", "-", "-", "up", "-", "-",
            ])
    }

    @Test func `an opinion that could not be sent is repeated after the next probe`() {
        var loop = WatchLoop(observer: Principal(unchecked: "w"))
        #expect(kind(loop.probed(node, failure: nil, now: .zero)) == "up")
        loop.unsaid(node)
        #expect(kind(loop.probed(node, failure: nil, now: .seconds(1))) == "up")
    }

    @Test(arguments: [
        "", "n1", "ftp://h:1", "tcp://h", "tcp://:1", "http://u:p@h/", "http://h:0",
        "http://h:99999", "http://a b/", "http://\u{e4}/",
    ])
    func `an invalid URL is refused`(_ url: String) {
        #expect(throws: LocalProblem.self) { _ = try Probe(node: node, url: url) }
    }

    @Test func `a probe of a closed port reports the refused connection`() async throws {
        let url = "tcp://127.0.0.1:\(ClosedPort().number)"
        let failure = try await Probe(node: node, url: url).look(limit: .patience)
        #expect(failure == "Connection refused")
    }
}
