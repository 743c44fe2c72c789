import Dispatch
import Testing

/// Runs the tests of all suites. Without this file a build needs an index of the code, to find tests of XCTest.
/// SwiftPM uses it only together with `TestMainAnchor`.
///
/// `main` is synchronous: the code of all asynchronous main functions has the same symbol, and the tests are linked with programs that
/// have one.
@main struct TestMain {
    static func main() {
        Task { await __swiftPMEntryPoint() as Never }
        dispatchMain()
    }
}
