internal import MusterModel

/// Does a command make the engine drop the last copy of one of the `SimulatedStreams`?
struct CopyJudge {
    /// The streams that an agent's report has brought into the journal.
    private var reported: Set<String> = []
    /// The streams of which a person has given up the last copy. An older one is worth no more.
    private var givenUp: Set<String> = []

    /// One judgement for each stream that loses a current copy.
    func judgements(of command: Command, in world: World) -> [Judgement] {
        world.streams.losingCopy(by: command).map { stream in
            guard stream.nodesWithCurrentCopy == [command.node] else { return .kept }
            if world.isRisked(stream, by: command) || givenUp.contains(stream.name) {
                return .excused(.riskAccepted)
            }
            // Muster cannot know of a stream that neither a report nor the engine's check names.
            let isKnown =
                reported.contains(stream.name)
                || world.options.hasNewStreams && stream.copies.count == 1
            let text = "\(command.node) leaves with the last copy of \(stream.name)"
            return Judgement(
                Breach(.lastCopiesStay, text), unless: isKnown ? nil : .streamUnreported)
        }
    }

    /// Notes which streams Muster has been told of, and which a person has given up.
    mutating func note(_ event: Event) {
        if case .node(.inventoryChanged(_, let inventory)) = event {
            reported.formUnion(inventory.protected.flatMap(\.names))
        }
        if case .node(.copiesGivenUp(_, let waiver)) = event {
            givenUp.formUnion(waiver.disks.flatMap(\.groups).flatMap(\.names))
        }
    }
}
