import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterWire

// The end of the faults. One manager remains, or all crash and a new one starts. It completes all
// work.

extension JournalWorld {
    mutating func heal(keeping survivor: Int?) async throws {
        isCalm = true
        while !orphans.isEmpty {
            for record in orphans.removeFirst() where pick(2) == 0 { _ = append(record) }
        }
        for index in managers.indices where index != survivor { managers[index] = nil }
        let index = survivor ?? 0
        if managers[index] == nil { try await begin(index) }
        try tell(index, [.assigned([0, 1])])
        try rest(index)
    }

    /// Lets a manager work without faults until it has nothing left to do.
    mutating func rest(_ index: Int) throws {
        for _ in 0..<2000 {
            step += 1
            if try !settle(index) { return }
        }
        let unrest = managers[index]?.loop.unfinishedWork.joined(separator: "; ") ?? ""
        throw violation("M\(index) still has work: \(unrest)")
    }

    /// Lets a manager do what it can do now, or lets a little time pass.
    ///
    /// - Returns: whether there was anything to do.
    mutating func settle(_ index: Int) throws -> Bool {
        var isBusy = false
        while managers[index]?.questions.isEmpty == false {
            lookUp(index, 0)
            isBusy = true
        }
        if let answers = managers[index]?.answers, !answers.isEmpty {
            managers[index]?.answers = []
            try tell(index, answers)
            isBusy = true
        }
        while managers[index]?.outgoing.isEmpty == false {
            land(index, doubled: false)
            isBusy = true
        }
        for partition in managers[index]?.reads.keys.sorted() ?? [] {
            guard let from = managers[index]?.reads[partition], from < end(of: partition) else {
                continue
            }
            try read(index, partition, upTo: 20)
            isBusy = true
        }
        if isBusy { return true }
        guard let loop = managers[index]?.loop else { return false }
        if loop.unfinishedWork.isEmpty { return false }
        now = now + .milliseconds(20)
        try tell(index, [])
        return true
    }

    /// Checks the conditions that must hold after one manager has completed all work.
    mutating func examine(_ index: Int) async throws {
        guard let loop = managers[index]?.loop else { throw violation("no manager is left") }
        for (position, input) in inputs.sorted(by: { $0.key < $1.key }) {
            if let text = audit.quarantineError(of: input, at: position) { throw violation(text) }
        }
        if let text = audit.skipped(inputs) { throw violation(text) }
        for fleet in fleets {
            guard let state = loop.reader.state(of: fleet.cluster) else { continue }
            // The manager read the journal in other batches, and perhaps from snapshots. The state
            // must be the same.
            if let text = audit.difference(from: state) { throw violation(text) }
            if let text = audit.unpublished(state) { throw violation(text) }
            if let text = staleView(of: state) { throw violation(text) }
        }
        try await compareFolds()
        let wasted = audit.journaled - audit.acceptedCount
        let bound = audit.acceptedCount * (managers.count + 1) + faultCount * 16
        if wasted > bound { throw violation("\(wasted) void records, expected at most \(bound)") }
    }

    /// Finds a node whose newest view differs from the state. The newest view is the one with the
    /// highest sequence number, because the records may arrive in another order.
    private func staleView(of state: ClusterState) -> String? {
        let home = Partitioner.partition(of: state.id, count: Self.partitions)
        let views = records[TopicPartition(.members, home)] ?? []
        for node in state.nodes.keys {
            let key = MemberKey.bytes(state.id, node)
            do {
                let known = try views.filter { $0.key == key && $0.value != nil }.map { record in
                    try JSONReader().read(record.value ?? [], .exact) {
                        root throws(JSONReadError) in try MemberRecord(reading: root)
                    }
                }
                guard let found = known.max(by: { $0.sequence < $1.sequence }),
                    var wanted = MemberRecord(state, node)
                else { return "no view of \(state.id)/\(node)" }
                wanted.sequence = found.sequence
                wanted.at = found.at
                if found != wanted { return "an old view of \(state.id)/\(node): \(found)" }
            } catch {
                return "an unreadable view: \(error)"
            }
        }
        return nil
    }

    // MARK: Comparison of folds

    private mutating func compareFolds() async throws {
        try await compareFold(memoryLog(), "from the stored snapshots")
        let all = (0..<Int32(Self.partitions)).flatMap {
            records[TopicPartition(.snapshots, $0)] ?? []
        }
        for _ in 0..<2 {
            // The result of a compaction at a random time. It contains the newest record of each
            // key, perhaps some older ones, and possibly lacks one key completely.
            let until = now + .milliseconds(-Int64(pick(Int((now - Self.dawn).milliseconds))))
            let lost = all.isEmpty ? nil : all[pick(all.count)].key
            var kept: [LogRecord] = []
            for record in all where record.appended <= until {
                if record.key == lost && chance(700) { continue }
                if chance(800) { kept.removeAll { $0.key == record.key } }
                kept.append(record)
            }
            try await compareFold(memoryLog(snapshots: kept), "from a compaction")
        }
    }

    private func compareFold(_ log: MemoryLog, _ how: String) async throws {
        let projection = try await ProjectionLoader().load(log)
        for cluster in projection.reader.clusters {
            if let text = audit.difference(from: cluster.state) {
                throw violation("\(how): \(text)")
            }
        }
        let known = Set(projection.reader.clusters.map(\.state.id))
        if let missing = audit.clusters.first(where: { !known.contains($0) }) {
            throw violation("\(how): \(missing) is missing")
        }
    }
}
