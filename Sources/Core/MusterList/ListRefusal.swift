package import MusterValues

/// Why something is not done: a code for programs, and the values for a sentence.
///
/// Only the functions below make refusals, so each code has its values in one order.
package struct ListRefusal: Error, Hashable, Sendable {
    /// The reason.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        // Joins and removals
        case noSource, ownData, otherData, copyFailed, notListed, excluded, lastCopy, outage
        case newestData, beingReplaced
        // Suspensions
        case held, paused, observing, blind, restored, otherKind
        case groupsReported = "raftReported"
        // Requests
        case expired, changed, duplicate, outOfRange, superseded, invalidPolicy, unknownNode
        case notMember, notGone, notStalled, nothingToCancel, nodeDown, storeChanged, noProposal
        case notHeld, nameTaken, unclearClaim, wrongPermit
        case notForLists = "onlyForRaft"
    }

    package var code: Code
    package var nodes: [NodeID]
    /// Durations and times are in milliseconds.
    package var numbers: [Int64]
    package var text: String
    /// Why the proposal has ended that somebody wants to approve; nil for other codes.
    @Boxed package var cause: ListRefusal?

    package init(_ code: Code, nodes: [NodeID] = [], numbers: [Int64] = [], text: String = "") {
        self.code = code
        self.nodes = nodes
        self.numbers = numbers
        self.text = text
    }

    private init(_ code: Code, _ node: NodeID?, _ numbers: [Int64] = [], text: String = "") {
        self.init(code, nodes: node.map { [$0] } ?? [], numbers: numbers, text: text)
    }

    /// Whether this was reported before. Only the end of a hold or a pause counts among the numbers.
    func hasSameReason(as old: ListRefusal?) -> Bool {
        guard let old, old.code == code, old.nodes == nodes else { return false }
        return code != .held && code != .paused || old.numbers == numbers
    }

    // MARK: Joins and removals

    static func noSource(_ node: NodeID) -> Self { Self(.noSource, node) }
    static func ownData(_ node: NodeID) -> Self { Self(.ownData, node) }
    static func notListed(_ node: NodeID) -> Self { Self(.notListed, node) }
    static func excluded(_ node: NodeID) -> Self { Self(.excluded, node) }
    static func lastCopy(_ node: NodeID) -> Self { Self(.lastCopy, node) }
    static func newestData(_ node: NodeID) -> Self { Self(.newestData, node) }
    static let outage = Self(.outage)

    static func beingReplaced(_ node: NodeID, by successor: NodeID) -> Self {
        Self(.beingReplaced, nodes: [node, successor])
    }

    static func otherData(_ node: NodeID, members: Int) -> Self {
        Self(.otherData, node, [Int64(members)])
    }

    static func copyFailed(_ node: NodeID, _ failure: CopyFailure) -> Self {
        Self(.copyFailed, node, [Int64(failure.count)], text: failure.reason)
    }

    // MARK: Suspensions

    static func held(_ node: NodeID, until end: Timestamp) -> Self {
        Self(.held, node, [end.milliseconds])
    }

    static func paused(until end: Timestamp) -> Self { Self(.paused, nil, [end.milliseconds]) }

    static func observing(_ automation: ListPolicy.Automation, of node: NodeID) -> Self {
        Self(.observing, node, text: automation.rawValue)
    }

    static func blind(_ why: Blindness) -> Self {
        Self(.blind, nil, [why.count, why.of].map { Int64(clamping: $0) }, text: why.kind.rawValue)
    }

    static let restored = Self(.restored)
    static func otherKind(_ node: NodeID) -> Self { Self(.otherKind, node) }
    static func groupsReported(by node: NodeID) -> Self { Self(.groupsReported, node) }

    // MARK: Requests

    static func expired(age: Duration, validFor limit: Duration) -> Self {
        Self(.expired, nil, [age.milliseconds, limit.milliseconds])
    }

    static func changed(to version: MembershipVersion, wanted: MembershipVersion) -> Self {
        Self(.changed, nil, [version, wanted].map { Int64(clamping: $0.value) })
    }

    static func unknownNode(_ node: NodeID) -> Self { Self(.unknownNode, node) }
    static func notMember(_ node: NodeID) -> Self { Self(.notMember, node) }
    static func stillMember(_ node: NodeID) -> Self { Self(.notGone, node, text: "member") }
    static func stillUp(_ node: NodeID) -> Self { Self(.notGone, node, text: "up") }
    static func notStalled(_ node: NodeID) -> Self { Self(.notStalled, node) }
    static func nothingToCancel(_ node: NodeID) -> Self { Self(.nothingToCancel, node) }
    static func nodeDown(_ node: NodeID) -> Self { Self(.nodeDown, node) }
    static func notHeld(_ node: NodeID?) -> Self { Self(.notHeld, node) }

    static func otherStore(_ node: NodeID, has store: StoreID?) -> Self {
        Self(.storeChanged, node, text: (store ?? .unknown).description)
    }

    static func noProposal(_ id: SequenceNumber, ended why: ListRefusal?) -> Self {
        var refusal = Self(
            .noProposal, nodes: why?.nodes ?? [], numbers: [Int64(clamping: id.value)])
        refusal.cause = why
        return refusal
    }

    static func noClaim(_ id: RequestID, on node: NodeID) -> Self {
        Self(.wrongPermit, node, text: id.text)
    }

    /// The policy would be contradictory or unsafe.
    package static func invalidPolicy(_ why: String) -> Self { Self(.invalidPolicy, text: why) }

    /// The decision would not fit into a record of the log.
    package static func tooLarge(_ why: String) -> Self { Self(.outOfRange, text: why) }

    /// - Parameter instead: what the operator can do.
    package static func notForLists(instead: String) -> Self { Self(.notForLists, text: instead) }

    /// - Parameter node: nil for a pause.
    init(_ objection: ClaimObjection, on node: NodeID?) {
        switch objection {
        case .outOfRange(let length):
            self.init(.outOfRange, nil, [length.milliseconds, Claim.lengthMax.milliseconds])
        case .nameTaken(let owner): self.init(.nameTaken, node, text: owner)
        case .duplicate: self.init(.duplicate)
        case .unclear(let why): self.init(.unclearClaim, node, text: why)
        }
    }

    // MARK: Work that something later has ended

    /// What has ended it. The numbers are stored.
    enum Ending: Int64 {
        case nodeLeaves = 1
        case automationActs = 10
        case nodeRestarted = 24
    }

    static func ended(_ node: NodeID, _ why: Ending) -> Self {
        Self(.superseded, node, [why.rawValue])
    }

    static func superseded(_ node: NodeID) -> Self { Self(.superseded, node) }
    static func approved(_ node: NodeID) -> Self { Self(.superseded, node, text: "approved") }

    static func superseded(_ node: NodeID, by request: RequestID) -> Self {
        Self(.superseded, node, text: request.text)
    }
}
