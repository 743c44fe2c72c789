package import MusterValues

/// A manager's wish to get the inputs of its clusters that lie in another manager's partition.
package struct Subscription: Hashable, Sendable {
    /// Each answer repeats it. Publishers may not read the topic, so they cannot forge an answer.
    package var secret: Identifier
    /// The partitions of the journal that the manager owns. Answers go to the first one.
    package var partitions: [Int32]

    package init(secret: Identifier, partitions: [Int32]) {
        self.secret = secret
        self.partitions = partitions
    }
}

extension Subscription: WireObject {
    package static var zero: Subscription { Subscription(secret: .zero, partitions: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("secret", &secret, "A random value that each answer repeats.")
        try field("partitions", &partitions, "Its partitions. Answers go to the first one.")
    }
}
