internal import MusterModel

/// The answers that one look at the node's running etcd has collected. `EtcdMemory` draws the conclusions.
///
/// etcd 3.4 answers a request for the member list from memory, which may be outdated. A leader is therefore
/// asked for the list, a linearizable read, its status, and the list again. If both lists are equal, they were
/// valid at the time of the read, and the applied index in the status is the version of the view.
package struct EtcdProbe: Sendable {
    var own: EtcdStatus
    var members: [EtcdMember]
    /// The URL that has listed the members. A learner neither does that, nor accepts writes.
    var source: String
    /// The agents' keys; nil if they cannot be read.
    var keys: EtcdBindings?
    /// What has gone wrong while asking.
    var problems: [NodeProblem] = []
    /// Nil if the server does not lead, or refuses the agent's read.
    package var leadership: Leadership?
    /// The status after a read that a majority has answered. It is asked if the data may have been restored.
    package var ownAfterMajority: EtcdStatus?

    /// What is asked only of a leader.
    package struct Leadership: Sendable {
        /// Whether the leader itself has answered the read and the second list, in its present term.
        var isConfirmed: Bool
        /// Whether the two lists differ.
        var isPending: Bool
        var metrics: String
        /// When the metrics were read.
        var at: Duration
        /// Whether a member counts as connected only if its own server answers and follows this leader.
        package var isStrict = false
        /// The status of each other member that has answered.
        package var answers: [UInt64: EtcdStatus] = [:]
        /// Those of the `EtcdMemory.unsureMembers` that answer the leader's heartbeats at this moment.
        var heard: Set<UInt64> = []
        /// The listed voters that have no vote, or whose vote cannot be checked now.
        var uncounted: [UInt64] = []

        package init(isConfirmed: Bool, isPending: Bool, metrics: String, at: Duration) {
            (self.isConfirmed, self.isPending) = (isConfirmed, isPending)
            (self.metrics, self.at) = (metrics, at)
        }
    }

    package init(own: EtcdStatus, members: [EtcdMember], source: String, keys: EtcdBindings?) {
        (self.own, self.members, self.source, self.keys) = (own, members, source, keys)
    }

    var others: [EtcdMember] { members.filter { $0.id != own.member } }

    /// Whether this member has answered as a follower of the leader that was probed.
    func isFollowing(_ member: EtcdMember) -> Bool {
        let answer = leadership?.answers[member.id]
        return answer?.leader == own.member && answer?.term == own.term
    }
}
