internal import MusterCommandLine
package import MusterModel

/// Something that the messages of a node get wrong or leave out, and what follows from it.
package struct PublisherMistake: ResultObject {
    /// The type of the message, without prefix and version.
    package let message: String
    package let mistake: String
    package let consequence: String

    package init(_ message: String, _ mistake: String, _ consequence: String) {
        self.message = message
        self.mistake = mistake
        self.consequence = consequence
    }

    package static let form = ResultForm<PublisherMistake>([
        .init("message", "the kind of message") { $0.message },
        .init("mistake", "what is wrong with it, or that it is missing") { $0.mistake },
        .init("consequence", "what follows for the node") { $0.consequence },
    ])

    /// The mistakes that the state and the recent messages of a node show.
    package static func all(of node: NodeID, in snapshot: ClusterSnapshot) -> [PublisherMistake] {
        guard let evidence = snapshot.evidence else { return [] }
        let review = PublisherReview(
            node: node, state: snapshot.state, evidence: evidence, now: snapshot.now)
        return review.mistakes
    }
}
