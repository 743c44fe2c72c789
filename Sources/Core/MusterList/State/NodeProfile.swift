package import MusterValues

/// What a node has said about itself.
package struct NodeProfile: Hashable, Sendable {
    /// Its disk, its process and its address.
    package var mark = ProcessMark()
    /// Whether its disk has no data; nil if that is unknown.
    package var blank: Bool?
    package var keepsData = true
    package var role = Role.voter
    package var zone = ""
    package var labels = Labels()
    /// Nil if it has stated none, like `founded`.
    package var lease: Duration?
    /// When the list was founded whose data it has.
    package var founded: Timestamp?
    /// Why it is not ready for traffic, in its own words, which may be empty. Nil if it has not said that.
    package var unreadyReason: String?

    package init() {}

    package var store: StoreID? { mark.store }
    package var address: String { mark.address }

    /// The profile after a `nodeUp`.
    ///
    /// What the event leaves out stays as it was, unless it belongs to another disk or process. So a watcher's
    /// event cannot take back a `blank: false`. A `blank: true` counts for one start, because data may have come since.
    func after(_ event: LifecycleEvent) -> NodeProfile {
        let stated = event.mark
        let keepsDisk = !stated.hasOtherDisk(than: mark)
        let isRepeated = stated.namesSameProcess(as: mark)
        var new = self
        new.mark.store = event.store ?? mark.store
        new.mark.start = event.start ?? (keepsDisk ? mark.start : nil)
        new.mark.process =
            event.process ?? (stated.relation(to: mark) == .same ? mark.process : nil)
        new.mark.address = event.address ?? mark.address
        new.blank = event.blank ?? (isRepeated || keepsDisk && blank == false ? blank : nil)
        new.founded = event.founded ?? (keepsDisk && event.blank != true ? founded : nil)
        new.keepsData = event.keepsData ?? keepsData
        new.role = event.role ?? role
        new.zone = event.zone ?? zone
        new.labels = event.labels ?? labels
        new.lease = event.lease ?? lease
        if !isRepeated || event.isReady == true { new.unreadyReason = nil }
        if event.isReady == false { new.unreadyReason = new.unreadyReason ?? "" }
        return new
    }
}
