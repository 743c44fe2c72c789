package import MusterValues

/// Rule 10.13: a process that has announced itself with the name of a node that is still up.
package struct Rival: Hashable, Sendable {
    package var nodeUp: LifecycleEvent
    package var place: LogPlace
    /// Whether the holder of the name was heard since. Until then, this may be a quick restart.
    package var isRefused = false

    package init(_ nodeUp: LifecycleEvent, at place: LogPlace) {
        self.nodeUp = nodeUp
        self.place = place
    }

    package var mark: ProcessMark { nodeUp.mark }

    /// Whether a message is about the rival. In doubt it is, because the holder needs evidence to keep the name.
    package func isMeant(by stated: ProcessMark, beside holder: ProcessMark) -> Bool {
        guard stated.counts(for: mark) else { return false }
        return !stated.counts(for: holder)
            || stated.agreement(with: mark) >= stated.agreement(with: holder)
    }
}
