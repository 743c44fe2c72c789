/// Is told how the work of an agent ends, for example to count it.
package protocol AgentWitness: Sendable {
    /// - Parameter isSeen: whether the node's servers could be observed.
    func observed(_ isSeen: Bool)

    /// A command has ended.
    func ended(_ work: Work, _ outcome: CommandOutcome)
}
