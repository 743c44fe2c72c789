/// SwiftPM looks for XCTMain.swift in the folders above each test target, so this empty one selects that file.
/// Plain `swift test` would run no test with it. So only the builds of `scripts/test` have this target.
enum TestMainAnchor {}
