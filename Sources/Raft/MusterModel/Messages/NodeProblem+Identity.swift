// What rules may ask about a problem. They get the same answers whatever its sentence says.

extension NodeProblem {
    /// Nil for a problem that has only a sentence.
    package var kind: ProblemKind? { statedKind }

    var untyped: UntypedProblem? { statedKind == nil ? UntypedProblem(text: text) : nil }

    /// Whether it is of this kind, or of a more exact one.
    package func isOf(_ general: ProblemKind) -> Bool { kind?.isWithin(general) ?? false }

    /// Whether the name is one of its subjects.
    package func isAbout(_ name: String) -> Bool {
        untyped?.isAbout(name)
            ?? (subjects.contains(name) || (unreached + awaited).contains { $0.text == name })
    }

    /// Whether the name is its first subject.
    package func isMainly(about name: String) -> Bool {
        untyped?.isMainly(about: name) ?? (subjects.first == name)
    }

    /// Whether it says the same as the other one, and more.
    package func refines(_ other: NodeProblem) -> Bool {
        guard code == other.code, group == other.group else { return false }
        if let untyped, let general = other.untyped { return untyped.refines(general) }
        guard let statedKind, let general = other.statedKind else { return false }
        return statedKind != general && statedKind.isWithin(general)
    }

    /// Whether it is the same problem, with the same or other measurements.
    package func isSame(as other: NodeProblem) -> Bool {
        guard code == other.code, group == other.group, preventsStart == other.preventsStart,
            followsRemoval == other.followsRemoval, addressChange == other.addressChange,
            unreached == other.unreached, awaited == other.awaited,
            blocksWrites == other.blocksWrites, keepsVoting == other.keepsVoting
        else { return false }
        // Hooks and older journals have problems without a kind.
        if statedKind == nil || other.statedKind == nil { return hasSameText(as: other) }
        return statedKind == other.statedKind && subjects == other.subjects
    }
}
