/// The protected groups whose last copies were on the disks of one node (rule 4.12).
package struct LastCopies: Hashable, Sendable {
    /// The earlier disks of the node that have last copies. They may only be unmounted.
    package var missing: [Disk] = []
    /// What people have given up, the newest last.
    package var givenUp: [Disk] = []
    /// What such requests have accepted. Commands carry it, because an agent may know of more copies
    /// than its manager. It ends when the node gets another disk, or is an ordinary member again.
    package var risks = AcceptedRisks()

    package init() {}

    /// The last copies on one disk.
    package struct Disk: Hashable, Sendable {
        package var store: StoreID
        package var groups: [ProtectedGroups]

        package init(_ store: StoreID, groups: [ProtectedGroups]) {
            self.store = store
            self.groups = groups
        }
    }

    /// A person's word that last copies may be lost.
    package struct Waiver: Hashable, Sendable {
        package var disks: [Disk]
        package var principal: Principal?
        package var risks: AcceptedRisks

        package init(_ disks: [Disk], by principal: Principal?, risks: AcceptedRisks) {
            self.disks = disks
            self.principal = principal
            self.risks = risks
        }
    }

    /// Notes that the copies are given up, so that they are not missing any more.
    package mutating func apply(_ waiver: Waiver) {
        missing.removeAll { disk in waiver.disks.contains { $0.store == disk.store } }
        givenUp = Array((givenUp + waiver.disks).suffix(Self.givenUpMax))
        risks = risks.joined(with: waiver.risks)
    }

    /// The journal has the older ones.
    private static let givenUpMax = 8
}

extension NodeState {
    /// Whether an earlier disk of the node has last copies that nobody has given up.
    package var missesLastCopies: Bool { lastCopies?.missing.isEmpty == false }
}

extension [LastCopies.Disk] {
    /// The loss of all their groups.
    package var harms: [Harm] { flatMap(\.groups).map { $0.harm(.loss) } }
}
