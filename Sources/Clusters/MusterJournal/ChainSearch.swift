package import MusterLog
package import MusterModel
internal import MusterWire

/// Finds decisions of one cluster by number, without reading its whole journal.
///
/// Numbers rise with offsets, so the position is interpolated between two known ones, and a section
/// around it is read. Hashes show which records of the section were accepted: the chain that a
/// known record continues, otherwise the longest one. A section is longer than the records that
/// one manager may have in flight. The result is good enough for display. An audit must read from
/// the start.
package struct ChainSearch {
    private let log: any EventLog
    private let place: TopicPartition
    private let cluster: ClusterID
    private let head: Head
    private let headOffset: Offset
    private let json = JSONReader()

    private static let stretch: UInt64 = 320
    /// How many sections are read for one number.
    private static let probesMax = 48

    /// - Parameters:
    ///   - place: the journal partition of the cluster.
    ///   - headOffset: the offset of the last decision.
    package init(
        _ log: any EventLog, _ place: TopicPartition, cluster: ClusterID,
        head: Head, at headOffset: Offset
    ) {
        self.log = log
        self.place = place
        self.cluster = cluster
        self.head = head
        self.headOffset = headOffset
    }

    /// The first number in a record, the offset of the record, and the hash of the record before it.
    private struct Anchor {
        var sequence: UInt64
        var offset: UInt64
        var previous: Hash
    }

    /// The decisions with these numbers, in order; nil if one of them cannot be found this way.
    package func find(_ wanted: [SequenceNumber]) async throws -> [HistoryEntry]? {
        let start = try await log.range(of: place).lowerBound.value
        let wantedSet = Set(wanted)
        var found: [UInt64: HistoryEntry] = [:]
        var anchors = SortedMap<UInt64, Anchor>()
        anchors[0] = Anchor(sequence: 0, offset: start, previous: .zero)
        let end = head.sequence.value + 1
        anchors[end] = Anchor(sequence: end, offset: headOffset.value + 1, previous: head.hash)
        return try await log.withReader(for: .history) { reader -> [HistoryEntry]? in
            for number in wanted.map(\.value).sorted(by: >) where found[number] == nil {
                guard number > 0, number <= head.sequence.value,
                    try await look(for: number, reader, &anchors, &found, wantedSet)
                else { return nil }
            }
            return wanted.sorted().compactMap { found[$0.value] }
        }
    }

    private func look(
        for number: UInt64, _ reader: any LogReader, _ anchors: inout SortedMap<UInt64, Anchor>,
        _ found: inout [UInt64: HistoryEntry], _ wanted: Set<SequenceNumber>
    ) async throws -> Bool {
        guard var low = anchors.values.last(where: { $0.sequence <= number }),
            var high = anchors.values.first(where: { $0.sequence > number })
        else { return false }
        for _ in 0..<Self.probesMax where low.offset < high.offset {
            let share = Double(number - low.sequence) / Double(high.sequence - low.sequence)
            let guess = low.offset + UInt64(share * Double(high.offset - low.offset))
            let from = max(low.offset, guess - min(guess, Self.stretch / 2))
            let chain = try await chain(
                from: from, upTo: high.offset, before: high.previous, reader)
            for link in chain.links {
                let sequence = link.envelope.sequence.value
                anchors[sequence] = link.anchor
                let numbers = link.envelope.sequence...link.envelope.last
                guard wanted.contains(where: { numbers.contains($0) && found[$0.value] == nil })
                else { continue }
                for entry in try HistoryEntry.all(in: link.record, link.envelope, link.hash, json)
                where wanted.contains(entry.sequence) {
                    found[entry.sequence.value] = entry
                }
            }
            if found[number] != nil { return true }
            if let first = chain.links.first, first.envelope.sequence.value > number {
                high = first.anchor
                if from == low.offset { return false }
            } else if let last = chain.links.last {
                low = last.anchor
                low.offset += 1
            } else if chain.next > from, chain.next < high.offset {
                // There is no record of this cluster here: the decision is earlier or later.
                let isBehind = try await isBehind(chain.next, number, high.offset, reader)
                if isBehind { low.offset = chain.next } else { high.offset = from }
            } else if from > low.offset {
                high.offset = from
            } else {
                return false
            }
        }
        return false
    }

    /// Whether the first record of the cluster after this offset has at most this number.
    private func isBehind(
        _ offset: UInt64, _ number: UInt64, _ end: UInt64, _ reader: any LogReader
    ) async throws -> Bool {
        var from = offset
        while from < end {
            let chain = try await chain(from: from, upTo: end, before: .zero, reader)
            if let first = chain.links.first { return first.envelope.sequence.value <= number }
            if chain.next <= from { return false }
            from = chain.next
        }
        return false
    }

    private struct Link {
        let envelope: JournalEnvelope
        let hash: Hash
        let record: LogRecord

        var anchor: Anchor {
            Anchor(
                sequence: envelope.sequence.value, offset: record.position.offset.value,
                previous: envelope.previous)
        }
    }

    /// The accepted records of the cluster in the section, and the end of the section.
    ///
    /// - Parameter tip: the hash of the last accepted record before `end`.
    private func chain(
        from: UInt64, upTo end: UInt64, before tip: Hash, _ reader: any LogReader
    ) async throws -> (links: [Link], next: UInt64) {
        reader.assign(place, from: Offset(from))
        var links: [Link] = []
        var next = from
        while next < min(end, from + Self.stretch) {
            let batches = try await reader.next(
                max: Int(Self.stretch), waitingUpTo: .seconds(1))
            if batches.isEmpty { break }
            for batch in batches {
                for index in batch.indices where batch[index].offset.value < end {
                    guard let value = batch[index].value, let envelope = JournalEnvelope(of: value),
                        envelope.cluster == cluster
                    else { continue }
                    let record = batch.record(at: index, withHeaders: false)
                    links.append(
                        Link(
                            envelope: envelope, hash: SHA256.hash(of: value), record: record))
                }
                next = batch.next.value
            }
        }
        reader.unassign(place)
        return (Self.accepted(links, tip), next)
    }

    private static func accepted(_ links: [Link], _ tip: Hash) -> [Link] {
        var places: [Hash: Int] = [:]
        var lengths: [Int] = []
        var parents: [Int?] = []
        var best: Int?
        for (index, link) in links.enumerated() {
            let parent = places[link.envelope.previous]
            parents.append(parent)
            lengths.append((parent.map { lengths[$0] } ?? 0) + 1)
            // Of two records with the same hash, the one after its predecessor counts.
            if places[link.hash].map({ lengths[$0] < lengths[index] }) ?? true {
                places[link.hash] = index
            }
            if best.map({ lengths[index] > lengths[$0] }) ?? true { best = index }
        }
        best = places[tip] ?? best
        var chain: [Link] = []
        while let place = best {
            chain.append(links[place])
            best = parents[place]
        }
        return chain.reversed()
    }
}
