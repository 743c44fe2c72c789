/// What the stop or the removal of a server would do to some groups of one kind (rule 4.10).
///
/// Muster's own proof and the engine's check both answer with harms. So one rule says which of them
/// a request accepts, and one sentence names all of them.
package struct Harm: Hashable, Sendable {
    package var effect: Effect
    /// What the engine calls such a group, in the singular, such as `stream`; may be empty.
    package var kind: String
    /// The first of their names.
    package var names: [String]
    package var count: UInt32

    /// What happens to the groups. The worst comes first.
    package enum Effect: String, CaseIterable, Hashable, Sendable {
        /// They can normally do without a member, and now they would stop working.
        case majority
        /// They have too few working copies already, and the server's copy is not one of these.
        case shortage
        /// They can never do without this copy, and its data would be gone.
        case loss
        /// They can never do without this copy, but they continue with their data after a restart.
        case pause
    }

    /// - Parameter names: the names of all groups. Only the first ones are kept.
    package init(_ effect: Effect, kind: String, names: [String]) {
        self.effect = effect
        self.kind = kind.cut(toBytes: 100)
        self.names = names.sorted().prefix(Self.namesMax).map { $0.cut(toBytes: 100) }
        count = UInt32(clamping: names.count)
    }

    /// How many groups of one kind a sentence names.
    static let namesMax = 10
}

extension [Harm] {
    /// One harm for each effect and kind, the worst first. A group that several sources name counts once.
    package var merged: [Harm] {
        var found: [Harm] = []
        for effect in Harm.Effect.allCases {
            let same = filter { $0.effect == effect }
            for kind in same.map(\.kind).sorted()
            where found.last?.kind != kind || found.last?.effect != effect {
                found.append(same.filter { $0.kind == kind }.joined(as: effect, kind: kind))
            }
        }
        return found
    }

    /// The harms that two sources have found, which mostly mean the same groups.
    package func combined(with others: [Harm]) -> [Harm] {
        let both = merged + others.merged
        return both.merged.map { harm in
            var harm = harm
            let counts = both.filter { $0.effect == harm.effect && $0.kind == harm.kind }.map(
                \.count)
            harm.count = counts.reduce(UInt32(harm.names.count), Swift.max)
            return harm
        }
    }

    private func joined(as effect: Harm.Effect, kind: String) -> Harm {
        // For each name, how many groups without a name follow it.
        var unnamed = SortedMap<String, UInt32>()
        for harm in self {
            for name in harm.names where unnamed[name] == nil { unnamed[name] = 0 }
            guard let first = harm.names.first else { continue }
            let rest = harm.count - Swift.min(harm.count, UInt32(clamping: harm.names.count))
            unnamed.update(first) { $0 = Swift.max($0, rest) }
        }
        var harm = Harm(effect, kind: kind, names: unnamed.keys)
        harm.count = UInt32(clamping: unnamed.values.reduce(unnamed.count) { $0 + Int($1) })
        return harm
    }

    /// Names every harm, by its effect and its kind: `the stream orders would lose its majority`.
    package var sentence: String { merged.map(\.sentence).joined(separator: "; ") }

    /// Names their groups by kind: `the stream orders and the classic queues a, b`.
    package var subject: String { merged.map(\.subject).joined(separator: " and ") }

    /// The values of `--risk-group` that name all their groups.
    package var riskedGroups: [String] {
        merged.flatMap { harm in
            harm.count == harm.names.count ? harm.names : [harm.kind.isEmpty ? "*" : harm.kind]
        }
    }
}

extension Harm {
    fileprivate var subject: String {
        let noun = kind.isEmpty ? "protected group" : kind
        // The engine has only one of its kind, such as its metadata store.
        if names == [kind] { return "the \(kind)" }
        let others = Int(count) - names.count
        return "the \(noun)\(count == 1 ? "" : "s") \(names.joined(separator: ", "))"
            + (others > 0 ? " and \(others) more" : "")
    }

    fileprivate var sentence: String {
        let (their, have) = count == 1 ? ("its", "has") : ("their", "have")
        return switch effect {
        case .majority: "\(subject) would lose \(their) majority"
        case .shortage: "\(subject) \(have) too few working copies"
        case .loss: "\(subject) would lose \(their) data on this node"
        case .pause: "\(subject) will pause during the stop, and lose nothing"
        }
    }
}
