package import MusterModel

extension NodeState {
    /// Whether the node's agent reports a problem that makes it unfit for new replicas. The servers
    /// of a node without data may not have been started yet, so only a lack of space counts there.
    package var reportsTrouble: Bool {
        problems.contains {
            $0.code == .diskFull || $0.code == .noSpace || $0.code.isTrouble && content.hasData
        }
    }

    /// The agent's report that it has no program to start a member; nil if it makes none.
    package var missingStartHook: NodeProblem? {
        problems.first { $0.code == .hookMissing && $0.isAbout("startMember") }
    }

    /// Why the engine's member list has a wrong address for this node; nil if the agent reports no
    /// address that Muster could correct.
    package var addressChange: NodeProblem.AddressChange? {
        problems.lazy.compactMap(\.addressChange).first
    }

    /// Whether the node's server has moved to a new address, or a correction of its address is in
    /// progress.
    package var needsAddressRepair: Bool {
        addressCorrection?.outstanding != nil || addressChange == .server
    }

    /// When the node's current process was last heard. Its announcement, and a decision that the
    /// node has returned, count as heartbeats.
    package func lastHeard(_ evidence: Evidence) -> Timestamp {
        lastHeard(EvidenceReader(evidence))
    }

    /// When the node's current process was last heard. The reader notes that this evidence was
    /// used.
    package func lastHeard(_ evidence: EvidenceReader) -> Timestamp {
        let decided = liveness == .up ? livenessSince : started
        let lastRecorded = max(started, decided)
        let (store, start) = (identity.store, identity.start)
        let heard = evidence.withNodeEvidence(identity.node) {
            $0.identity.store == store && $0.identity.start >= start
                ? $0.heard.appended : lastRecorded
        }
        return max(lastRecorded, heard ?? lastRecorded)
    }

    /// When the node was last heard, or another node last reported it as up.
    package func lastSignOfLife(_ evidence: EvidenceReader) -> Timestamp {
        let heard = lastHeard(evidence)
        return seenUp.map { max(heard, $0) } ?? heard
    }
}
