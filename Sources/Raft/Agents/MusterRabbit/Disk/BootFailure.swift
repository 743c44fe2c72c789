internal import MusterModel

/// Why a start of RabbitMQ has failed.
package struct BootFailure: Sendable {
    /// The failures that have their own advice.
    package enum Kind: Sendable {
        case damagedData, outdatedSchema, replacedDisk, portInUse, other

        /// Whether its advice is to move or replace data.
        var isAboutData: Bool {
            switch self {
            case .damagedData, .outdatedSchema, .replacedDisk: true
            case .portInUse, .other: false
            }
        }
    }

    /// The innermost part of RabbitMQ's error.
    package let words: String
    private let error: String

    private static let bytesMax = 200
    /// The errors with which Ra refuses its write-ahead log.
    private static let signsOfDamage = [
        "wal_checksum_validation_failure", "unknown_wal_file_format",
    ]

    /// Mnesia adds a broker in two steps. A broker that has seen only the first can never merge its schema again.
    private static let signsOfHalfJoin = [
        "Incompatible schema storage types", "combine_error,schema",
    ]

    /// Each supervisor wraps the error of its child, and a stack may follow.
    init(error: String) {
        self.error = error
        var cause = error[...]
        if let wrapper = cause.ranges(of: "failed_to_start_child,").last {
            cause = cause[wrapper.upperBound...]
        }
        for end in ["}}}", ",[{"] {
            if let found = cause.firstRange(of: end) { cause = cause[..<found.lowerBound] }
        }
        words = String(cause.filter { $0 != "{" && $0 != "}" }).cut(toBytes: Self.bytesMax)
    }

    /// Whether Mnesia says that the others have another table than this disk for the broker itself. RabbitMQ
    /// creates such tables when a broker joins, so it has joined again with another disk.
    private var hasOutdatedOwnTable: Bool {
        let names = error.firstMatch(
            of: /Bad cookie in table definition \S+_on_node_(\S+): (\S+) =/)
        return names.map { $0.1.filter { $0 != "'" } == $0.2.filter { $0 != "'" } } ?? false
    }

    package var kind: Kind {
        if hasOutdatedOwnTable { return .replacedDisk }
        if Self.signsOfDamage.contains(where: { words.contains($0) }) { return .damagedData }
        if Self.signsOfHalfJoin.contains(where: { words.contains($0) }) { return .outdatedSchema }
        return words.contains("eaddrinuse") ? .portInUse : .other
    }
}
