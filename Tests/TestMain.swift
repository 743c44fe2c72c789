import Dispatch
import Testing

/// Runs the tests of all suites in the build of `scripts/build`, which has no index to find tests of XCTest in.
/// Under the name XCTMain.swift, plain `swift test` would use it too, and then run no test.
///
/// `main` is synchronous: the code of all asynchronous main functions has the same symbol, and the tests are linked with programs that
/// have one.
@main struct TestMain {
    static func main() {
        Task { await __swiftPMEntryPoint() as Never }
        dispatchMain()
    }
}
