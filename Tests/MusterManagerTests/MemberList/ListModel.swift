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
    private var leaving: Set<String> = []
    private var withOwnData: Set<String> = []
    private var excluded: Set<String> = []
    /// A member that is down has no deadline while something blocks its removal.
    private var deadlines: [String: Int] = [:]

    init(hasData: Bool) { self.hasData = hasData }

    mutating func nodeUp(_ node: String, blank: Bool?) {
        up.insert(node)
        leaving.remove(node)
        (copies[node], deadlines[node]) = (nil, nil)
        if blank == false { withOwnData.insert(node) }
        if blank == true { withOwnData.remove(node) }
        if blank == true && hasData { synced.remove(node) }
    }

    mutating func nodeDown(_ node: String) { up.remove(node) }
    mutating func nodeLeaving(_ node: String) { leaving.insert(node) }
    mutating func nodeSynced(_ node: String) { if copies[node] != nil { admit(node) } }

    mutating func operatorRemoves(_ member: String) {
        if isLastCopy(member) { return }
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
                copies[node] = sources.min()
            }
        }
        for node in members.sorted() {
            let isBlocked = up.contains(node) || isOutage || isLastCopy(node)
            deadlines[node] = isBlocked ? nil : deadlines[node] ?? now + 60
            let goes = leaving.contains(node) ? !isLastCopy(node) : deadlines[node] ?? .max <= now
            if goes { remove(node) }
        }
        if announcements.count > count { settle() }
    }

    private var sources: Set<String> { synced.intersection(up) }

    private var isOutage: Bool {
        let down = members.count { !up.contains($0) }
        return hasData ? down * 2 > members.count : down == members.count
    }

    private func isLastCopy(_ node: String) -> Bool {
        hasData && synced.contains(node) && sources.isSubset(of: [node])
    }

    private mutating func admit(_ node: String) {
        synced.insert(node)
        if members.contains(node) { return }
        members.append(node)
        announcements.append("addMember \(node) \(announcements.count + 1)")
    }

    private mutating func remove(_ node: String) {
        members.removeAll { $0 == node }
        synced.remove(node)
        announcements.append("removeMember \(node) \(announcements.count + 1)")
    }
}
