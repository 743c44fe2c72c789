package import MusterModel

/// Future events, sorted by simulated time. Events of the same time keep their order.
package struct EventQueue<Event> {
    /// The next event is the last one, so that new events are usually inserted near the end.
    private var events: [(at: Timestamp, event: Event)] = []

    package init() {}

    /// Adds an event behind all others of the same time.
    package mutating func add(_ event: Event, at moment: Timestamp) {
        var (low, high) = (0, events.count)
        while low < high {
            let middle = (low + high) / 2
            if events[middle].at > moment { low = middle + 1 } else { high = middle }
        }
        events.insert((moment, event), at: low)
    }

    /// Takes the earliest event; nil if there is none.
    package mutating func next() -> (at: Timestamp, event: Event)? { events.popLast() }

    /// Takes the earliest event; nil if there is none up to that time.
    package mutating func next(upTo limit: Timestamp) -> (at: Timestamp, event: Event)? {
        events.last.map { $0.at <= limit } == true ? next() : nil
    }
}
