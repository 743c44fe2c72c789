import MusterFleet
import MusterModel

/// The members that the groups of a simulated world really had.
struct TrueMembers {
    struct Members: Hashable {
        let group: String
        let voters: [String]
        let learners: [String]
    }

    /// For each list of members, the number of decisions that were made before it first existed.
    private(set) var since: [Members: Int] = [:]
    private(set) var last: [Members] = []

    mutating func note(_ groups: SortedMap<GroupID, SimulatedGroup>, after decisions: Int) {
        last = groups.map { group, model in
            let names = { (role: MemberRole) in
                model.members.filter { $0.value.role == role }.map(\.key.text)
            }
            return Members(group: group.text, voters: names(.voter), learners: names(.learner))
        }
        for members in last where since[members] == nil { since[members] = decisions }
    }
}
