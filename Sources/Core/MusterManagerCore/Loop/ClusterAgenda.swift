/// Which cluster gets the next turn? A round-robin queue of the clusters that may have work.
///
/// Invariants: a cluster is queued at most once. After an input, each queued cluster gets one turn.
/// A cluster that is blocked queues up again, but does not keep the loop awake.
///
/// Example: 600 clusters are queued, and a call of the loop gives 256 turns. The loop asks to be
/// called twice more at once. The first decisions travel to the log in the meantime.
package struct ClusterAgenda: Sendable {
    /// The indexes of the clusters, next turn first.
    package private(set) var queue: [Int] = []
    /// How many clusters at the front of the queue have had no turn in this round.
    private(set) var turnsLeftInRound = 0
    private var isQueued: [Bool] = []

    package init() {}

    /// Queues the cluster last, unless it is queued already.
    package mutating func add(_ index: Int) {
        while isQueued.count <= index { isQueued.append(false) }
        if isQueued[index] { return }
        isQueued[index] = true
        queue.append(index)
    }

    /// Gives one turn to each cluster that is queued now.
    package mutating func beginRound() { turnsLeftInRound = queue.count }

    /// Removes the clusters that get the next turns.
    package mutating func takeTurns(atMost limit: Int) -> [Int] {
        let turns = Array(queue.prefix(min(turnsLeftInRound, limit)))
        queue.removeFirst(turns.count)
        turnsLeftInRound -= turns.count
        for index in turns { isQueued[index] = false }
        return turns
    }
}
