import Foundation

/// The suites that go through all scripts or all released logs once more, or run the simulator.
package enum Sweeps {
    /// `scripts/test sweeps` asks for them. Plain `swift test` skips them.
    package static let areWanted = ProcessInfo.processInfo.environment["MUSTER_TEST_SWEEPS"] == "1"
}
