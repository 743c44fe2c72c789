package import MusterModel
internal import MusterRuntime
package import MusterWire

/// Does the manager still take this process for the node? (Membership rule 1.3.)
///
/// A process is identified by the node's name, the store on its disk, and the number of its start.
/// The node's record in the members view can contradict this process in three ways:
///
/// | the record shows | likely cause | consequence |
/// |---|---|---|
/// | a later start | the disk was restored or copied | restart or halt: see `LaterStartCheck` |
/// | another store | a replaced disk, or a name used twice | restart if that store is gone |
/// | this start as stopping | a late message of an earlier process | restart after 90 seconds |
///
/// Invariant: a process never takes the name from a process that the manager still hears.
///
/// Example: a virtual machine is restored from a snapshot, and counts start 4, while the record
/// shows start 6. The agent waits until the record shows start 6 as down, and then restarts as
/// start 7.
package struct IdentityCheck: Sendable {
    /// Whether the manager has ever recorded this start as the running start of the node.
    private(set) var wasCurrent = false
    /// Whether the manager has known the node as alive since the announcement, with any store.
    /// Otherwise the manager has refused this store, and would refuse its next start too.
    private var wasNameInUse = false
    /// When the manager began to suspect another store with this node's name; nil if that store is
    /// heard or unknown.
    private var otherStoreSuspectedAt: Timestamp?
    private var recordedAsStoppingSince: Duration?
    private var laterStart: LaterStartCheck

    /// A script may announce the stop of a node some time before it stops the agent.
    private static let announcedStopMax: Duration = .seconds(90)

    package init(now: Duration) { laterStart = LaterStartCheck(now: now) }

    /// Takes every record with the node's name.
    mutating func noteRecord(_ record: MemberRecord, now: Duration) {
        laterStart.noteRecord(record, now: now)
    }

    mutating func noteRecordOfOwnStart(_ record: MemberRecord, announcedAt: Timestamp?) {
        wasNameInUse = true
        noteIfCurrent(record, announcedAt: announcedAt)
    }

    /// What has become of a process that has used this store with the same or a later start number;
    /// nil if the record shows no such process.
    mutating func competingStart(
        in record: MemberRecord, of identity: NodeIdentity, announcedAt: Timestamp?, now: Duration
    ) -> LaterStartCheck.Status? {
        // The record may have been read before the announcement was acknowledged.
        if record.start == identity.start { noteIfCurrent(record, announcedAt: announcedAt) }
        let isStartNumberTaken =
            record.start == identity.start && !wasCurrent && record.isDown
            && record.refusal?.code == .identityConflict
        guard record.start > identity.start || isStartNumberTaken else { return nil }
        return laterStart.status(accordingTo: record, now: now)
    }

    /// Takes a record that shows the node's name with another store.
    ///
    /// If the other disk was lost shortly before this agent started, the manager could not know
    /// that yet. The agent then restarts as soon as the other store is down. If both disks were in
    /// use at the same time, the other store keeps the name, because only a person knows which disk
    /// is right.
    ///
    /// - Returns: why the agent must restart; nil if it must not.
    package mutating func restartReason(
        afterRecordOfOtherStore record: MemberRecord, announcedAt: Timestamp, isWorking: Bool
    ) -> String? {
        if !record.isDown {
            otherStoreSuspectedAt = record.isSuspect ? record.livenessSince : nil
            wasNameInUse = true
        } else if record.refusal?.code != .identityConflict {
            let wasTooEarly = record.livenessSince >= announcedAt
            guard isWorking, wasNameInUse || wasTooEarly else { return nil }
            // The two disks were never in use at the same time. The announcement of the other disk
            // has merely reached the log later.
            return "the disk that has taken the place of this one is silent"
        } else if isWorking, let suspected = otherStoreSuspectedAt {
            otherStoreSuspectedAt = nil
            let (first, last) = (Policy.suspectLeases, Policy.downLeases)
            let lease = (record.livenessSince - suspected) / (last - first)
            if suspected - lease * first <= announcedAt {
                return "the earlier disk of the node is silent since this one was announced"
            }
        }
        return nil
    }

    /// Whether the manager has long expected this start to stop, and so gives the node no commands.
    /// A restored disk counts a start number twice, and the `nodeStopping` of the earlier process
    /// may arrive after the announcement of this process.
    ///
    /// The time does not count while the node has a permit, because a restart could be taken for
    /// the stop that the permit allows.
    ///
    /// - Parameter record: the record of this start; nil unless the agent is in the phase
    ///   `working`.
    package mutating func isMistakenForStopping(in record: MemberRecord?, now: Duration) -> Bool {
        guard let record, record.isStopping, record.question == nil else {
            recordedAsStoppingSince = nil
            return false
        }
        let since = recordedAsStoppingSince ?? now
        recordedAsStoppingSince = since
        return now - since > Self.announcedStopMax
    }

    /// A restored disk counts start numbers a second time, so records from before the announcement
    /// prove nothing.
    private mutating func noteIfCurrent(_ record: MemberRecord, announcedAt: Timestamp?) {
        guard let announcedAt, record.livenessSince >= announcedAt,
            !record.isSuspect, !record.isDown
        else { return }
        wasCurrent = true
    }
}
