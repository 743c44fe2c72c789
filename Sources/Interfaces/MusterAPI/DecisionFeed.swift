import MusterCommandLine
import MusterHTTP
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire
import Synchronization

/// The newest decisions as server-sent events. Each event is encoded once for all clients.
final class DecisionFeed: Sendable {
    /// One decision. Its `data` is an array of the rows that `muster log` prints for it.
    struct Event: Sendable {
        let cluster: ClusterID
        let position: Position
        let sequence: SequenceNumber
        let hash: Hash
        let bytes: [UInt8]
    }

    /// The state before the first event that is kept.
    struct Start: Sendable {
        var mark: JournalMark
        var heads: [ClusterID: Head]
    }

    private let state = Mutex(State())

    private struct State {
        /// nil until the journal has been read.
        var start: Start?
        var end: JournalMark?
        var events: [Event] = []
        /// The number of the first event that is kept.
        var first = 0
        /// Opens when the state changes. Streams wait for it.
        var more = Latch()
        /// The number of comments that were sent to keep idle connections open.
        var beats = 0
        var isClosed = false

        var next: Int { first + events.count }

        /// Returns the next part of a stream; empty if there is nothing to send yet; nil at its
        /// end.
        func part(
            at place: inout Place, of cluster: ClusterID?, after mark: JournalMark?
        ) -> [UInt8]? {
            if isClosed || place.next < first { return nil }
            var bytes = place.head
            place.head = []
            while place.next < next, bytes.count < DecisionFeed.partBytes {
                let event = events[place.next - first]
                place.next += 1
                let isWanted = cluster.map { $0 == event.cluster } ?? true
                if isWanted, !(mark?.includes(event.position) ?? false) { bytes += event.bytes }
            }
            if bytes.isEmpty, place.beats != beats { bytes = Array(":\n\n".utf8) }
            place.beats = beats
            return bytes
        }
    }

    /// The position of a stream.
    private struct Place {
        var next: Int
        var beats: Int
        var head: [UInt8]
    }

    private static let eventsMax = 4096
    /// The approximate size of a part of a stream, in bytes.
    private static let partBytes = 16 << 10

    /// Restarts the feed after the records of the reader. Open streams end. Their clients reconnect
    /// and ask for the events that they missed.
    func begin(at reader: JournalReader) {
        let heads = reader.clusters.map { ($0.fold.id, $0.fold.head) }
        let start = Start(
            mark: JournalMark(reader), heads: Dictionary(heads) { first, _ in first })
        wake { state in
            // Streams at an earlier number end, and their clients reconnect.
            state.first = state.next + (state.start == nil ? 0 : 1)
            state.events = []
            state.start = start
            state.end = start.mark
        }
    }

    func publish(_ entries: [HistoryEntry], _ inputs: InputReader) {
        guard var mark = state.withLock({ $0.end }) else { return }
        let events = entries.map { entry in
            mark.pass(entry.position)
            return Event(
                cluster: entry.cluster, position: entry.position, sequence: entry.sequence,
                hash: entry.hash, bytes: Array(Self.text(entry, mark, inputs).utf8))
        }
        wake { state in
            state.events += events
            state.end = mark
            let excess = state.events.count - Self.eventsMax
            guard excess > 0 else { return }
            for event in state.events.prefix(excess) {
                state.start?.mark.pass(event.position)
                state.start?.heads[event.cluster] = Head(sequence: event.sequence, hash: event.hash)
            }
            state.events.removeFirst(excess)
            state.first += excess
        }
    }

    /// Sends a comment to all clients. This keeps connections through proxies open, and detects
    /// clients that are gone.
    func beat() { wake { $0.beats += 1 } }

    func close() { wake { $0.isClosed = true } }

    private func wake(_ change: (inout State) -> Void) {
        let more = state.withLock { state in
            change(&state)
            defer { state.more = Latch() }
            return state.more
        }
        more.open()
    }

    /// The state before the first event that is kept; nil until the journal has been read.
    var start: Start? { state.withLock { $0.start } }

    /// Creates a stream of new events.
    ///
    /// - Parameters:
    ///   - cluster: only events of this cluster; nil: of all clusters.
    ///   - mark: the position that the client has reached; nil: the current end.
    ///   - head: the bytes that are sent first.
    func stream(of cluster: ClusterID?, after mark: JournalMark?, head: [UInt8]) -> HTTPStream {
        let place = state.withLock { state in
            Mutex(
                Place(next: mark == nil ? state.next : state.first, beats: state.beats, head: head))
        }
        return { [self] in
            while true {
                let (part, more) = state.withLock { state in
                    (place.withLock { state.part(at: &$0, of: cluster, after: mark) }, state.more)
                }
                if part != [] { return part }
                await more.wait()
            }
        }
    }
}

extension DecisionFeed {
    /// Encodes the decisions after a mark as events.
    static func text(_ entries: [HistoryEntry], after mark: JournalMark) -> String {
        let inputs = InputReader()
        var mark = mark
        return entries.map { entry in
            mark.pass(entry.position)
            return text(entry, mark, inputs)
        }.joined()
    }

    /// - Parameter mark: the position after the decision.
    private static func text(
        _ entry: HistoryEntry, _ mark: JournalMark, _ inputs: InputReader
    ) -> String {
        let rows = LogRow.all(of: entry, inputs).map {
            JSONRendering.line(LogRow.form.value(of: $0))
        }
        return "id: \(mark.text)\ndata: [\(rows.joined(separator: ","))]\n\n"
    }
}
