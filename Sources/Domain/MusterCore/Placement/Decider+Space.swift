import MusterModel

// Rule 8.8: what agents report about space. Only larger changes are recorded.

extension Decider {
    func decideSpace(_ report: GroupsReport) -> [Event] {
        guard report.space != nil || !report.sizes.isEmpty, cluster.listens(to: report.observer),
            let known = current(report.observer)
        else { return [] }
        let node = report.observer.node
        var events: [Event] = []
        if let stated = report.space {
            let space = stated.isPossible ? stated : nil
            let isNews =
                if let space, let old = known.space { space.isNews(after: old) } else {
                    space != known.space
                }
            if isNews { events.append(.node(.spaceObserved(node, space))) }
        }
        for var size in report.sizes {
            if size.bytes > DiskSpace.bytesMax { size.bytes = 0 }
            let isNews = groups.look(size.group) {
                $0.leader == node && size.isNews(after: $0.bytes)
            }
            if isNews == true { events.append(.group(.sizeObserved(size.group, size.bytes))) }
        }
        return events
    }
}
