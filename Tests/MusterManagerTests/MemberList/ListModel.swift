/// The rules of a list of members, without a log, a manager or an index.
struct ListModel {
    let hasData: Bool
    var now = 0
    private(set) var members: [String] = []
    private(set) var announcements: [String] = []
    /// The source of each open copy.
    private(set) var copies: [String: String] = [:]
    private var up: Set<String> = []
    private var synced: Set<String> = []
    private var unconfirmed: Set<String> = []
    /// Those of them that have copied unconfirmed data. They cannot confirm it.
    private var unconfirmedCopies: Set<String> = []
    private var withNewestData: Set<String> = []
    private var downSince: [String: Int] = [:]
    /// How many members are down that no added or returning one has made up for.
    private var unreplacedCount = 0
    private var leaving: Set<String> = []
    private var withOwnData: Set<String> = []
    private var excluded: Set<String> = []
    /// A member that is down has no deadline while something blocks its removal.
    private var deadlines: [String: Int] = [:]

    init(hasData: Bool) { self.hasData = hasData }

    mutating func nodeUp(_ node: String, blank: Bool?) {
        if hasData && synced.contains(node) { noteData(of: node, blank: blank) }
        let hasReturned = up.insert(node).inserted && members.contains(node)
        if hasReturned { countUnreplaced(-1) }
        leaving.remove(node)
        withNewestData.remove(node)
        (copies[node], deadlines[node], downSince[node]) = (nil, nil, nil)
        copies = copies.filter { $0.value != node }
        if blank == false { withOwnData.insert(node) }
        if blank == true { withOwnData.remove(node) }
    }

    private mutating func noteData(of node: String, blank: Bool?) {
        if blank == true { unconfirmedCopies.remove(node) }
        if blank == nil {
            unconfirmed.insert(node)
        } else if !unconfirmedCopies.contains(node) {
            unconfirmed.remove(node)
        }
        guard blank == true else { return }
        let hadNewestData = withNewestData.contains(node) || sources == [node]
        synced.remove(node)
        guard hadNewestData else { return }
        let earlier = downSince.filter { $0.value <= downSince[node] ?? now }.keys
        withNewestData.formUnion(synced.intersection(earlier))
    }

    mutating func nodeDown(_ node: String) {
        if hasData && sources == [node] { withNewestData.insert(node) }
        guard up.remove(node) != nil else { return }
        downSince[node] = now
        if members.contains(node) { countUnreplaced(1) }
    }

    mutating func nodeLeaving(_ node: String) { leaving.insert(node) }

    mutating func nodeSynced(_ node: String) {
        guard let source = copies[node] else { return }
        admit(node)
        guard unconfirmed.contains(source) else { return }
        unconfirmed.insert(node)
        unconfirmedCopies.insert(node)
    }

    mutating func operatorRemoves(_ member: String) {
        if isNeeded(member) { return }
        remove(member)
        excluded.insert(member)
    }

    mutating func settle() {
        let count = announcements.count
        let candidates = up.subtracting(synced).subtracting(leaving).subtracting(excluded)
        copies = copies.filter { candidates.contains($0.key) && sources.contains($0.value) }
        for node in candidates where copies[node] == nil {
            if announcements.isEmpty || !hasData {
                admit(node)
            } else if members.contains(node) || !withOwnData.contains(node) {
                copies[node] = sources.subtracting(unconfirmed).min() ?? sources.min()
            }
        }
        for node in members.sorted() {
            let isBlocked = up.contains(node) || isOutage || isNeeded(node)
            deadlines[node] = isBlocked ? nil : deadlines[node] ?? now + 60
            let goes = leaving.contains(node) ? !isNeeded(node) : deadlines[node] ?? .max <= now
            if goes { remove(node) }
        }
        if announcements.count > count { settle() }
    }

    private var sources: Set<String> { synced.intersection(up) }

    private var isOutage: Bool {
        let upCount = members.count(where: up.contains)
        return upCount == 0 || unreplacedCount > upCount
    }

    /// Without data, only silence makes a member missing, and these histories have no heartbeats.
    private mutating func countUnreplaced(_ change: Int) {
        let missingCount = hasData ? members.count { !up.contains($0) } : 0
        unreplacedCount = max(0, min(unreplacedCount + change, missingCount))
    }

    private func isNeeded(_ node: String) -> Bool {
        let equals = unconfirmed.contains(node) ? sources : sources.subtracting(unconfirmed)
        return hasData && synced.contains(node)
            && (equals.isSubset(of: [node]) || withNewestData.contains(node))
    }

    private mutating func admit(_ node: String) {
        synced.insert(node)
        if members.contains(node) { return }
        members.append(node)
        countUnreplaced(-1)
        announcements.append("addMember \(node) \(announcements.count + 1)")
    }

    private mutating func remove(_ node: String) {
        members.removeAll { $0 == node }
        synced.remove(node)
        unconfirmed.remove(node)
        unconfirmedCopies.remove(node)
        countUnreplaced(0)
        announcements.append("removeMember \(node) \(announcements.count + 1)")
    }
}
