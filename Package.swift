// swift-tools-version: 6.2
import PackageDescription

/// The compiler settings of all targets.
let house: [SwiftSetting] = [
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .enableUpcomingFeature("ImmutableWeakCaptures"),
]

/// `scripts/test` sets this variable. The debug build then optimizes the modules in which tests and
/// simulations spend most of their time. Optimizing the others takes longer than it saves.
let isOptimized = Context.environment["MUSTER_OPTIMIZED"] != nil
let optimized = ["MusterModel", "MusterCore"]
let optimization: [SwiftSetting] = [
    .unsafeFlags(["-O", "-whole-module-optimization", "-num-threads", "2"])
]

func settings(_ name: String) -> [SwiftSetting] {
    house + (isOptimized && optimized.contains(name) ? optimization : [])
}

func module(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, swiftSettings: settings(name))
}

func program(
    _ name: String, path: String, _ dependencies: [Target.Dependency], links: [String] = []
) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies, path: path, swiftSettings: house,
        linkerSettings: links.map { .linkedLibrary($0) })
}

/// A manager passes records between threads. With the `malloc` of this library it makes 50 % more
/// decisions per second on Kafka than with the one of glibc.
let allocator = ["jemalloc"]

func tests(
    _ name: String, _ dependencies: [Target.Dependency], data: [String] = []
) -> Target {
    .testTarget(
        name: name, dependencies: dependencies, exclude: data, swiftSettings: house)
}

func systemLibrary(_ name: String, pkgConfig: String, apt: String) -> Target {
    .systemLibrary(
        name: name, path: "Sources/SystemLibraries/\(name)",
        pkgConfig: pkgConfig, providers: [.apt([apt])])
}

let package = Package(
    name: "muster",
    products: [
        .executable(name: "muster", targets: ["muster"]),
        .executable(name: "muster-simulate", targets: ["muster-simulate"]),
        .library(name: "MusterClient", targets: ["MusterClient"]),
        .library(name: "MusterManager", targets: ["MusterManager"]),
        .library(name: "MusterAgent", targets: ["MusterAgent"]),
    ],
    targets: [
        systemLibrary("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
        systemLibrary("CLibrdkafka", pkgConfig: "rdkafka", apt: "librdkafka-dev"),
        systemLibrary("CLibcrypto", pkgConfig: "libcrypto", apt: "libssl-dev"),
        systemLibrary("CLibcurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
        systemLibrary("CYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
        systemLibrary("CLibmicrohttpd", pkgConfig: "libmicrohttpd", apt: "libmicrohttpd-dev"),
        .target(
            name: "CSimdJSON",
            linkerSettings: [.linkedLibrary("simdjson")]),

        // A module may depend only on modules above it.
        module("MusterRuntime"),
        module("MusterModel"),
        module("MusterCore", ["MusterModel"]),
        module("MusterWire", ["MusterRuntime", "MusterModel", "CSimdJSON"]),
        module("MusterLog", ["MusterRuntime", "MusterModel", "MusterWire", "CLibcrypto"]),
        module("MusterJournal", ["MusterModel", "MusterCore", "MusterWire", "MusterLog"]),
        module("MusterSQLite", ["MusterRuntime", "MusterModel", "MusterLog", "CSQLite"]),
        module("MusterKafka", ["MusterRuntime", "MusterModel", "MusterLog", "CLibrdkafka"]),
        module(
            "MusterEngines",
            ["MusterRuntime", "MusterModel", "MusterLog", "MusterSQLite", "MusterKafka"]),
        module(
            "MusterManager",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterEngines",
                "MusterRuntime",
            ]),
        module(
            "MusterAgent",
            [
                "MusterModel", "MusterWire", "MusterLog", "MusterEngines", "MusterRuntime",
                "CLibcurl",
            ]),
        module(
            "MusterKraft",
            ["MusterRuntime", "MusterModel", "MusterWire", "MusterAgent", "CLibcurl"]),
        module(
            "MusterRabbit",
            ["MusterRuntime", "MusterModel", "MusterWire", "MusterLog", "MusterAgent"]),
        module(
            "MusterClient",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterEngines",
                "MusterRuntime", "MusterAgent",
            ]),
        module(
            "MusterFleet",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterRuntime", "MusterAgent",
            ]),
        module("MusterTesting", ["MusterModel", "MusterLog"]),
        module(
            "MusterSimulation",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterManager",
                "MusterAgent", "MusterTesting", "MusterFleet",
            ]),
        module("MusterCommandLine", ["MusterRuntime", "CYAML"]),
        module(
            "MusterViews",
            [
                "MusterRuntime", "MusterModel", "MusterCore", "MusterWire", "MusterLog",
                "MusterJournal", "MusterManager", "MusterCommandLine",
            ]),
        module("MusterHTTP", ["MusterRuntime", "CLibmicrohttpd"]),
        .target(name: "CConsoleFiles", exclude: ["Page"]),
        module("MusterConsole", ["MusterHTTP", "CConsoleFiles"]),
        module("MusterSimulateCommand", ["MusterCommandLine"]),
        program(
            "muster", path: "Sources/muster",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterEngines",
                "MusterRuntime", "MusterManager", "MusterFleet", "MusterAgent", "MusterKraft",
                "MusterRabbit", "MusterCommandLine", "MusterSimulateCommand", "MusterViews",
                "MusterHTTP", "MusterConsole",
            ], links: allocator),
        program(
            "muster-simulate", path: "Sources/muster-simulate",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterRuntime", "MusterSimulation",
                "MusterCommandLine", "MusterSimulateCommand",
            ]),
        tests("MusterCoreTests", ["MusterModel", "MusterCore", "MusterWire", "MusterTesting"]),
        tests("MusterRuntimeTests", ["MusterRuntime"]),
        .target(
            name: "MusterTableChecks",
            dependencies: ["MusterCommandLine", "MusterModel", "MusterRuntime"],
            path: "Tests/Support/MusterTableChecks", swiftSettings: house),
        tests(
            "MusterCommandLineTests",
            [
                "MusterCommandLine", "MusterModel", "MusterRuntime", "MusterTesting",
                "MusterTableChecks",
            ]),
        tests("MusterHTTPTests", ["MusterHTTP"]),
        tests(
            "MusterWireTests",
            [
                "MusterRuntime", "MusterModel", "MusterCore", "MusterWire", "MusterJournal",
                "MusterTesting",
            ],
            data: ["golden"]),
        tests(
            "MusterSchemaTests",
            ["MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterCommandLine"]),

        tests(
            "MusterSimulationTests",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterRuntime",
                "MusterManager", "MusterAgent", "MusterFleet", "MusterSimulation", "MusterTesting",
            ]),
        tests(
            "MusterAgentTests",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterRuntime", "MusterAgent", "MusterKraft", "MusterTesting",
            ]),
        tests("MusterRabbitTests", ["MusterModel", "MusterWire", "MusterAgent", "MusterRabbit"]),
        program("EmbeddedAgent", path: "examples/embedded-agent", ["MusterAgent", "MusterClient"]),
        program("ClientService", path: "examples/client", ["MusterClient"]),
        tests(
            "MusterClientTests",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterSQLite",
                "MusterRuntime", "MusterManager", "MusterAgent", "MusterClient", "MusterTesting",
            ]),
        tests(
            "MusterScenarioTests",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterSQLite",
                "MusterSimulation", "MusterReleases", "MusterTesting", "MusterViews",
                "MusterCommandLine", "MusterTableChecks", "muster",
            ], data: ["testdata"]),
        tests("BenchmarkTests", ["MusterModel", "MusterCore", "MusterBenchmarks"]),
        program("EmbeddedManager", path: "examples/embedded", ["MusterManager"]),
        tests(
            "MusterManagerTests",
            [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterSQLite",
                "MusterRuntime", "MusterManager", "MusterTesting", "EmbeddedManager",
            ]),
        .systemLibrary(name: "CMalloc", path: "Benchmarks/CMalloc"),
        .target(
            name: "CBareKafka", dependencies: ["CLibrdkafka", "CLibcrypto"],
            path: "Benchmarks/CBareKafka"),
        .target(
            name: "MusterBenchmarks",
            dependencies: [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterSQLite",
                "MusterKafka", "MusterManager", "CMalloc", "CSQLite", "CBareKafka",
            ],
            path: "Benchmarks/MusterBenchmarks", swiftSettings: house),
        program(
            "muster-benchmarks", path: "Benchmarks/muster-benchmarks", ["MusterBenchmarks"],
            links: allocator),
        program(
            "muster-log-torture", path: "Tests/Support/muster-log-torture",
            ["MusterModel", "MusterCore", "MusterLog", "MusterSQLite"]),
        .target(
            name: "MusterFuzzing",
            dependencies: [
                "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterJournal",
                "MusterKafka",
                "MusterManager", "MusterAgent", "MusterCommandLine", "MusterRuntime",
                "MusterTesting",
            ],
            path: "Tests/Support/MusterFuzzing", swiftSettings: house),
        .target(
            name: "MusterReleases", path: "Tests/Support/MusterReleases", swiftSettings: house),
        program("muster-fuzz", path: "Tests/Support/muster-fuzz", ["MusterFuzzing"]),
        tests("MusterEnginesTests", ["MusterModel", "MusterCore", "MusterLog", "MusterEngines"]),
        tests(
            "MusterSQLiteTests",
            [
                "MusterModel", "MusterCore", "MusterLog", "MusterSQLite", "MusterTesting",
                "CSQLite", "muster-log-torture",
            ]),
        tests(
            "CommandTests",
            [
                "muster", "MusterRuntime", "MusterModel", "MusterCore", "MusterWire", "MusterLog",
                "MusterEngines", "MusterManager", "MusterCommandLine", "MusterHTTP",
                "MusterSimulation", "MusterTableChecks", "MusterTesting",
            ]),
        tests(
            "ReleasedTests",
            [
                "muster", "MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterEngines",
                "MusterRuntime", "MusterManager", "MusterAgent", "MusterCommandLine",
                "MusterReleases", "MusterTableChecks", "MusterTesting",
            ]),
        tests(
            "MusterGuidesTests",
            ["MusterModel", "MusterCore", "MusterWire", "MusterLog", "MusterSQLite"]),
        tests(
            "MusterLogTests",
            [
                "MusterRuntime", "MusterModel", "MusterCore", "MusterLog", "MusterSQLite",
                "MusterKafka", "MusterTesting", "CLibrdkafka",
            ]),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)
