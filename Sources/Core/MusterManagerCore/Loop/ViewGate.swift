internal import MusterValues

/// May this manager publish the views of a journal partition, or could another manager have published newer ones?
///
/// The log cannot refuse an outdated view, so only one manager at a time should write them. Views wait in three cases:
///
/// - The manager has lost contact with the log, and has not read the journal to its present end since.
/// - It has just taken over or regained contact, and another manager still decides. That one publishes the views of all
///   decisions, and the hand-over ends the work of one of them.
/// - Another manager has just begun to decide. That one has taken over an idle partition, and so publishes at once.
///
/// Example: A is told to stop at second 0, and works until second 1. B takes over at second 0.2, and reads A's
/// decisions. B publishes its first views at second 1.7.
struct ViewGate: Sendable {
    private enum Journal: Equatable {
        case read
        /// Nobody asks for its end until a view waits.
        case doubted
        case asked(token: UInt64)
        case reading(end: Offset)
    }

    private var journal = Journal.read
    /// When the journal was read to its end. This and all other points in time are monotonic.
    private var caughtUpAt = Duration.zero
    private var otherManagerDecidedAt: Duration?
    /// When another manager made its first decision after a pause.
    private var otherManagerBeganAt = Duration.zero
    private var waiting = ChangedViews()

    /// Longer than a hand-over, so that the last appends of the other manager have arrived.
    private static let pause = HandOver.usualLength * 3 / 2

    var hasWaitingViews: Bool { !waiting.isEmpty }

    /// When the waiting views may leave; nil if there are none, or if only the log can end their wait.
    var due: Duration? { hasWaitingViews ? opensAt : nil }

    private var opensAt: Duration? {
        guard journal == .read else { return nil }
        let isShared = otherManagerDecidedAt.map { $0 > caughtUpAt - HandOver.usualLength } ?? false
        return isShared ? max(caughtUpAt, otherManagerBeganAt) + Self.pause : .zero
    }

    func isOpen(now: Duration) -> Bool { opensAt.map { $0 <= now } ?? false }

    /// Whether the views wait for a manager that has come later, and publishes them itself.
    func isSuperseded(now: Duration) -> Bool {
        journal == .read && otherManagerBeganAt > caughtUpAt && !isOpen(now: now)
    }

    // MARK: What the manager knows

    mutating func noteDecisionOfOtherManager(now: Duration) {
        if otherManagerDecidedAt.map({ now - $0 > Self.pause }) ?? true {
            otherManagerBeganAt = now
        }
        otherManagerDecidedAt = now
    }

    mutating func noteCaughtUp(now: Duration) { (journal, caughtUpAt) = (.read, now) }

    /// An append has failed, so the manager may have missed decisions.
    mutating func doubt() {
        if case .asked = journal { return }
        journal = .doubted
    }

    mutating func askForJournalEndIfNeeded(of partition: Int32, _ effects: inout LoopEffectBuffer) {
        guard journal == .doubted, hasWaitingViews else { return }
        let token = effects.nextToken()
        journal = .asked(token: token)
        effects.append(.askJournalEnd(ask: token, partition: partition))
    }

    /// Ignores the answers to other questions.
    mutating func noteJournalEnd(_ end: Offset, token: UInt64) {
        if journal == .asked(token: token) { journal = .reading(end: end) }
    }

    mutating func noteJournalRead(upTo position: Offset, now: Duration) {
        if case .reading(let end) = journal, position >= end { noteCaughtUp(now: now) }
    }

    // MARK: Waiting views

    mutating func hold(_ pipeline: Int, _ node: NodeID, _ correlation: String, isForgotten: Bool) {
        waiting.note(pipeline, node, correlation)
        if isForgotten { waiting.forget(pipeline, node) }
    }

    /// Removes the waiting views, and returns them.
    mutating func takeWaitingViews() -> [ChangedViews.Change] { waiting.take(at: .zero) }
}
