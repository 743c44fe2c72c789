import MusterAgent
import MusterModel
import Testing

struct InventoryReporterTests {
    private var reporter = InventoryReporter()
    private var recorded: Inventory?

    /// Observes a stream with three copies.
    private mutating func publishes(copiesBehind: Int, at second: Int) -> Bool {
        let nodes = ["n1", "n2", "n3"].map(NodeID.init(unchecked:))
        var stream = ProtectedGroups("s1", copies: nodes)
        stream.copies.removeLast(copiesBehind)
        stream.behind = Array(nodes.suffix(copiesBehind))
        var seen = NodeObservation(blank: false)
        seen.protected = [stream]
        let published = reporter.inventoryToPublish(
            in: seen, on: AgentWorld.store, after: recorded, now: .seconds(second))
        recorded = published ?? recorded
        return published != nil
    }

    @Test mutating func `a new risk is published at once, and its end after a pause`() {
        #expect(publishes(copiesBehind: 0, at: 0) == true)
        #expect(publishes(copiesBehind: 1, at: 1) == true)
        #expect(publishes(copiesBehind: 0, at: 10) == false)
        #expect(publishes(copiesBehind: 0, at: 11) == true)
    }
}
