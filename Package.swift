// swift-tools-version: 6.2
import PackageDescription

// MARK: Sources, by folder. docs/internals/architecture.md describes each module.

/// Values, JSON and the interface of a log. They know no kind of cluster.
let base = ["MusterRuntime", "MusterValues", "MusterFormat", "MusterLog"]
/// The same with the messages of Raft clusters, without their rules.
let messages = base + ["MusterList", "MusterListMessages", "MusterModel", "MusterWire"]
/// The same with the rules and the fold of the journal.
let rules =
    messages + ["MusterState", "MusterVerdicts", "MusterAllocator", "MusterCore", "MusterJournal"]
/// The same with the results that people and programs see.
let results = rules + ["MusterFindings", "MusterCommandLine", "MusterViews"]
/// What a process needs to run a manager or an agent on a log.
let services = ["MusterLogChoice", "MusterManager", "MusterAgent"]

let core = [
    module("Core/MusterValues"),
    module("Core/MusterFormat", ["MusterRuntime", "MusterValues", "CSimdJSON", "CLibcrypto"]),
    module("Core/MusterList", ["MusterValues"]),
    module("Core/MusterListMessages", ["MusterValues", "MusterFormat", "MusterList"]),
    module("Core/MusterChain", base, ["CZstd"]),
    module("Core/MusterManagerCore", base, ["MusterChain"]),
    module(
        "Core/MusterListMachine", base,
        ["MusterList", "MusterListMessages", "MusterChain", "MusterManagerCore"]),
    module("Core/MusterDisk", base),
    module(
        "Core/MusterMember", base,
        ["MusterList", "MusterListMessages", "MusterLogChoice", "MusterDisk"]),
]

let domain = [
    module("Raft/MusterModel", ["MusterValues", "MusterList"]),
    module(
        "Raft/MusterWire",
        ["MusterRuntime", "MusterModel", "MusterFormat", "MusterList", "MusterListMessages"]),
    module(
        "Raft/MusterRaftMachine", messages,
        ["MusterState", "MusterCore", "MusterChain", "MusterManagerCore"]),
    module(
        "Clusters/MusterJournal", messages,
        ["MusterState", "MusterCore", "MusterChain", "MusterManagerCore"],
        ["MusterRaftMachine", "MusterList", "MusterListMessages", "MusterListMachine"]),
]

/// What every component of the rules looks at, and answers with.
let situation = ["MusterModel", "MusterState", "MusterVerdicts"]

/// The components of the rules, from the bottom up. None can call one that stands after it.
let components = [
    module("Raft/Rules/MusterState", ["MusterModel"]),
    module("Raft/Rules/MusterVerdicts", ["MusterModel", "MusterState"]),
    module("Raft/Rules/MusterSafety", situation),
    module("Raft/Rules/MusterReports", situation, ["MusterSafety"]),
    module("Raft/Rules/MusterLiveness", situation, ["MusterSafety"]),
    module("Raft/Rules/MusterAdmission", situation, ["MusterSafety"]),
    module("Raft/Rules/MusterPlanner", situation, ["MusterSafety"]),
    module("Raft/Rules/MusterIntents", situation, ["MusterSafety", "MusterPlanner"]),
    module(
        "Raft/Rules/MusterAllocator", situation,
        ["MusterSafety", "MusterAdmission", "MusterIntents"]),
    module(
        "Raft/Rules/MusterChanges", situation,
        ["MusterSafety", "MusterLiveness", "MusterAdmission", "MusterIntents", "MusterAllocator"]),
    module(
        "Raft/Rules/MusterPermits", situation,
        ["MusterSafety", "MusterLiveness", "MusterAdmission", "MusterIntents"]),
    module(
        "Raft/Rules/MusterCore", situation,
        ["MusterSafety", "MusterReports", "MusterLiveness", "MusterAdmission", "MusterPlanner"],
        ["MusterIntents", "MusterAllocator", "MusterChanges", "MusterPermits"]),
    module(
        "Raft/Rules/MusterFindings", situation,
        ["MusterList", "MusterSafety", "MusterAllocator", "MusterCore"]),
]

let logs = [
    module(
        "Logs/MusterLog",
        ["MusterRuntime", "MusterValues", "MusterFormat", "CLibcrypto"]),
    module("Logs/MusterSQLite", base, ["CSQLite"]),
    module("Logs/MusterKafka", base, ["CLibrdkafka", "CLibcurl"]),
    module("Logs/MusterRemote", base, ["MusterCurl", "CLibcurl"]),
    module("Logs/MusterLogChoice", base, ["MusterSQLite", "MusterKafka", "MusterRemote"]),
]

let manager = [
    module(
        "Clusters/MusterManager", rules,
        [
            "MusterLogChoice", "MusterManagerCore", "MusterList", "MusterListMessages",
            "MusterListMachine",
        ]),
    module("Clusters/MusterBacktest", rules, ["MusterManager"]),
    module("Clusters/MusterBackup", rules, ["MusterSQLite"]),
]

let agents = [
    module(
        "Raft/Agents/MusterAgent", messages,
        ["MusterLogChoice", "MusterDisk", "MusterCurl", "CLibcurl"]),
    module("Raft/Agents/MusterEtcd", messages, ["MusterAgent", "CLibcrypto"]),
    module(
        "Raft/Agents/MusterKraft", messages,
        ["MusterAgent", "MusterKafka", "MusterCurl", "CLibcurl"]),
    module(
        "Raft/Agents/MusterRabbit", messages, ["MusterAgent", "CErlangSources"],
        exclude: ["Erlang/broker", "Erlang/caller.erl", "CErlangSources"]),
    .target(name: "CErlangSources", path: "Sources/Raft/Agents/MusterRabbit/CErlangSources"),
]

let interfaces = [
    module(
        "Interfaces/MusterClient", results,
        ["MusterMember", "MusterLogChoice", "MusterAgent", "MusterReading", "MusterRequests"]),
    module("Interfaces/MusterCommandLine", ["MusterRuntime", "CYAML", "CWidth"]),
    module("Interfaces/MusterViews", rules, ["MusterFindings", "MusterCommandLine"]),
    module("Interfaces/MusterReading", results, services),
    module(
        "Interfaces/MusterRequests", results, ["MusterLogChoice", "MusterRemote", "MusterReading"]),
    module(
        "Interfaces/MusterFollow", base,
        ["MusterMember", "MusterDisk", "MusterAgent", "MusterCommandLine"]),
    module("Interfaces/MusterHTTP", ["MusterRuntime", "CLibmicrohttpd"]),
    module(
        "Interfaces/MusterGateway", rules, ["MusterRemote", "MusterAgent", "MusterHTTP", "CZlib"]),
    module(
        "Interfaces/MusterConsole", ["MusterHTTP", "CConsoleFiles"],
        exclude: ["Page", "CConsoleFiles"]),
    .target(name: "CConsoleFiles", path: "Sources/Interfaces/MusterConsole/CConsoleFiles"),
    module(
        "Interfaces/MusterAPI", results, services,
        ["MusterRequests", "MusterMember", "MusterFollow"],
        ["MusterReading", "MusterHTTP", "MusterConsole", "MusterGateway", "MusterRemote"]),
    program(
        "muster", in: "Sources/Interfaces/muster", results, services, ["MusterRequests"],
        ["MusterBacktest", "MusterBackup", "MusterEtcd", "MusterKraft", "MusterRabbit"],
        ["MusterReading", "MusterHTTP", "MusterAPI", "MusterGateway", "MusterRemote"],
        ["MusterFleet", "MusterDemoCommand", "CGlossary"],
        ["MusterMember", "MusterFollow"],
        usesJemalloc: true),
    .target(name: "CGlossary", path: "Sources/Interfaces/CGlossary"),
]

let simulation = [
    module("Simulation/MusterTesting", rules, ["MusterManager"]),
    module("Simulation/MusterListSimulation", rules, ["MusterManager", "MusterTesting"]),
    module("Simulation/MusterFleet", rules, ["MusterAgent"]),
    module("Simulation/MusterDemoCommand", results, services, ["MusterReading", "MusterFleet"]),
    program(
        "muster-demo", in: "Sources/Simulation/muster-demo", results, services,
        ["MusterEtcd", "MusterReading", "MusterHTTP", "MusterFleet", "MusterDemoCommand"]),
    module(
        "Simulation/MusterSimulation", rules, ["MusterSafety", "MusterFindings"],
        ["MusterListSimulation"],
        ["MusterManager", "MusterAgent", "MusterViews", "MusterTesting", "MusterFleet"]),
    program(
        "muster-simulate", in: "Sources/Simulation/muster-simulate", rules,
        ["MusterSimulation", "MusterCommandLine"], usesJemalloc: true),
]

let support = [
    module("Support/MusterRuntime"),
    module("Support/MusterCurl", ["CLibcurl"]),
    .target(
        name: "CSimdJSON", path: "Sources/Support/CSimdJSON",
        linkerSettings: [.linkedLibrary("simdjson")]),
    .systemLibrary(name: "CWidth", path: "Sources/Support/SystemLibraries/CWidth"),
    systemLibrary("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    systemLibrary("CLibrdkafka", pkgConfig: "rdkafka", apt: "librdkafka-dev"),
    systemLibrary("CLibcrypto", pkgConfig: "libcrypto", apt: "libssl-dev"),
    systemLibrary("CLibcurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
    systemLibrary("CYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
    systemLibrary("CZstd", pkgConfig: "libzstd", apt: "libzstd-dev"),
    systemLibrary("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    systemLibrary("CLibmicrohttpd", pkgConfig: "libmicrohttpd", apt: "libmicrohttpd-dev"),
]

// MARK: Examples, benchmarks and tests

let examples = [
    program("ClientService", in: "examples/client", ["MusterClient"]),
    program("FileService", in: "examples/swift-service", ["MusterMember"]),
    program("EmbeddedManager", in: "examples/embedded", ["MusterManager"]),
    program("EmbeddedAgent", in: "examples/embedded-agent", ["MusterAgent", "MusterClient"]),
]

let benchmarks: [Target] = [
    .systemLibrary(name: "CMalloc", path: "Benchmarks/CMalloc"),
    .target(
        name: "CBareKafka", dependencies: ["CLibrdkafka", "CLibcrypto"],
        path: "Benchmarks/CBareKafka"),
    module(
        "MusterBenchmarks", under: "Benchmarks", rules,
        ["MusterSQLite", "MusterKafka", "MusterManager", "MusterAgent", "MusterTools"],
        ["MusterRemote", "MusterGateway", "CMalloc", "CSQLite", "CBareKafka"]),
    program(
        "muster-benchmarks", in: "Benchmarks/muster-benchmarks", ["MusterBenchmarks"],
        usesJemalloc: true),
]

let testSupport = [
    .target(name: "CTestWidth", path: "Tests/Support/CTestWidth"),
    module("Support/MusterTools", under: "Tests", ["MusterRuntime"]),
    module("Support/MusterReleases", under: "Tests", ["MusterTools"]),
    module(
        "Support/MusterTableChecks", under: "Tests",
        ["MusterRuntime", "MusterModel", "MusterCommandLine"]),
    module(
        "Support/MusterFuzzing", under: "Tests", rules, services,
        ["MusterKafka", "MusterEtcd", "MusterCommandLine", "MusterTesting"]),
    program("muster-fuzz", in: "Tests/Support/muster-fuzz", ["MusterFuzzing"]),
    program("muster-log-torture", in: "Tests/Support/muster-log-torture", rules, ["MusterSQLite"]),
]

/// For tests that run the commands of the program in their own process.
let commands = results + services + ["muster", "MusterTableChecks"]

let suites = [
    tests(
        "MusterCoreTests", ["MusterSafety", "MusterReports", "MusterLiveness", "MusterAdmission"],
        ["MusterPlanner", "MusterIntents", "MusterChanges", "MusterPermits"]),
    tests("MusterWireTests", ["MusterList", "MusterListMessages"], exclude: ["golden"]),
    tests("MusterSchemaTests", ["MusterCommandLine"]),
    tests(
        "MusterLogTests", ["MusterSQLite", "MusterKafka", "CLibrdkafka"],
        ["MusterRemote", "MusterGateway", "MusterHTTP", "MusterManager"]),
    tests("MusterSQLiteTests", ["MusterSQLite", "CSQLite", "muster-log-torture"]),
    tests("MusterLogChoiceTests", ["MusterLogChoice"]),
    tests(
        "MusterManagerTests",
        ["MusterSQLite", "MusterManager", "MusterBacktest", "EmbeddedManager", "MusterList"]),
    tests(
        "MusterListTests", results, ["MusterListSimulation", "MusterBackup"], exclude: ["testdata"]),
    tests("MusterAgentTests", ["MusterAgent", "MusterEtcd", "MusterKraft"]),
    tests("MusterRabbitTests", ["MusterAgent", "MusterRabbit"]),
    tests(
        "MusterClientTests", services,
        ["MusterSQLite", "MusterList", "MusterListMessages", "MusterMember", "MusterClient"]),
    tests("MusterCommandLineTests", ["MusterCommandLine", "MusterTableChecks"]),
    tests("MusterFollowTests", ["MusterMember", "MusterFollow", "MusterCommandLine"]),
    tests("MusterHTTPTests", ["MusterHTTP"]),
    tests("MusterSimulationTests", services, ["MusterFleet", "MusterSimulation"]),
    tests("MusterRuntimeTests"),
    tests(
        "CommandTests", commands, ["MusterHTTP", "MusterAPI", "MusterReading"],
        ["MusterFleet", "MusterSimulation", "MusterBackup", "MusterSQLite"]),
    tests(
        "MusterScenarioTests", commands,
        ["MusterSQLite", "MusterAPI", "MusterSimulation", "MusterReleases", "MusterList"],
        exclude: ["testdata"]),
    tests("ReleasedTests", commands, ["MusterReleases"]),
    tests("MusterGuidesTests", ["MusterSQLite"]),
    tests("BenchmarkTests", ["MusterBenchmarks"]),
    .testTarget(name: "TestMainAnchor", path: "Tests/Support/TestMainAnchor"),
]

let package = Package(
    name: "muster",
    products: [
        .executable(name: "muster", targets: ["muster"]),
        .executable(name: "muster-demo", targets: ["muster-demo"]),
        .executable(name: "muster-simulate", targets: ["muster-simulate"]),
        .library(name: "MusterMember", targets: ["MusterMember"]),
        .library(name: "MusterClient", targets: ["MusterClient"]),
        .library(name: "MusterManager", targets: ["MusterManager"]),
        .library(name: "MusterAgent", targets: ["MusterAgent"]),
    ],
    targets: [
        core, domain, components, logs, manager, agents, interfaces, simulation, support,
        examples, benchmarks, testSupport, suites,
    ].flatMap { $0 }.filter(isBuilt),
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

// MARK: Kinds of target

/// A library that is named after its folder.
func module(
    _ path: String, under root: String = "Sources", _ uses: [String]..., exclude: [String] = []
) -> Target {
    let name = String(path.split(separator: "/").last ?? "")
    return .target(
        name: name, dependencies: named(uses), path: "\(root)/\(path)", exclude: exclude,
        swiftSettings: settings(name),
        linkerSettings: name == "MusterValues" ? [sameSpecializations()] : [])
}

/// Each module with `-enable-cmo-everything` exports its specializations of shared code, such as that of
/// `Array`. Two modules have identical ones.
func sameSpecializations() -> LinkerSetting {
    .unsafeFlags(["-Xlinker", "--allow-multiple-definition"], .when(configuration: .release))
}

/// - Parameter usesJemalloc: a manager passes records between threads. With this `malloc` it makes
///   50 % more decisions per second on Kafka than with the one of glibc.
func program(
    _ name: String, in path: String, _ uses: [String]..., usesJemalloc: Bool = false
) -> Target {
    .executableTarget(
        name: name, dependencies: named(uses), path: path, swiftSettings: settings(name),
        linkerSettings: linking() + (usesJemalloc ? [.linkedLibrary("jemalloc")] : []))
}

/// Every suite may use `rules`, `MusterTesting` and `MusterTools`.
func tests(_ name: String, _ uses: [String]..., exclude: [String] = []) -> Target {
    .testTarget(
        name: name,
        dependencies: named([rules, ["MusterTesting", "MusterTools", "CTestWidth"]] + uses),
        exclude: exclude, swiftSettings: settings(name), linkerSettings: linking())
}

func systemLibrary(_ name: String, pkgConfig: String, apt: String) -> Target {
    .systemLibrary(
        name: name, path: "Sources/Support/SystemLibraries/\(name)",
        pkgConfig: pkgConfig, providers: [.apt([apt])])
}

func named(_ lists: [[String]]) -> [Target.Dependency] {
    Set(lists.joined()).sorted().map { .byName(name: $0) }
}

func settings(_ name: String) -> [SwiftSetting] {
    let features = [
        "ExistentialAny", "InternalImportsByDefault", "MemberImportVisibility",
        "NonisolatedNonsendingByDefault", "InferIsolatedConformances", "ImmutableWeakCaptures",
    ]
    var settings: [SwiftSetting] = [.treatAllWarnings(as: .error)]
    settings += features.map { .enableUpcomingFeature($0) }
    let isOptimized = ["MusterValues", "MusterFormat", "MusterModel", "MusterWire", "MusterState"]
        .contains(name)
    // Other modules get the generic code of these, so that the compiler can specialize it there.
    // Passed with -Xfrontend, the option would lose against the default of a release build.
    let generic = [
        "MusterRuntime", "MusterValues", "MusterFormat", "MusterList", "MusterChain",
        "MusterManagerCore",
    ]
    if isForTests(), ["MusterValues", "MusterFormat"].contains(name) {
        settings.append(.unsafeFlags(["-Xfrontend", "-enable-cmo-everything"]))
    } else if generic.contains(name) {
        settings.append(.unsafeFlags(["-enable-cmo-everything"], .when(configuration: .release)))
    }
    if isForTests() {
        let whole = ["-whole-module-optimization", "-num-threads", "2"]
        // The compiler neither reads a module twice nor checks its own intermediate code.
        let once = ["-no-emit-module-separately-wmo"]
        let unverified = ["-Xfrontend", "-disable-llvm-verify", "-Xfrontend", "-sil-verify-none"]
        let level = isOptimized ? "-Osize" : "-Onone"
        settings.append(.unsafeFlags([level] + whole + once + unverified))
    }
    return settings
}

/// `scripts/build` sets this variable for a debug build that is quick from nothing.
/// It compiles each module as a whole, and optimizes those in which tests and simulations spend
/// most of their time. Optimizing others takes longer than it saves.
func isForTests() -> Bool { Context.environment["MUSTER_OPTIMIZED"] != nil }

/// `scripts/build` leaves out what only `scripts/test --all` needs, unless it gets that option too.
/// Plain `swift test` leaves out the suites that would take hours without optimization.
func isBuilt(_ target: Target) -> Bool {
    let slowSuites = ["BenchmarkTests", "MusterSimulationTests"]
    let isSearch = Context.environment["MUSTER_LONG"] != nil
    let rareTools = [
        "CBareKafka", "MusterBenchmarks", "muster-benchmarks", "MusterFuzzing", "muster-fuzz",
    ]
    return switch Context.environment["MUSTER_OPTIMIZED"] {
    case "all": true
    case "usual": !(slowSuites + rareTools).contains(target.name)
    default: isSearch || !(slowSuites + ["TestMainAnchor"]).contains(target.name)
    }
}

func linking() -> [LinkerSetting] { isForTests() ? [.unsafeFlags(["-use-ld=lld"])] : [] }
