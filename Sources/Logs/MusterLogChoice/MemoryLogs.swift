package import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// The logs in the memory of this process. Each lasts as long as somebody uses it.
package enum MemoryLogs {
    private struct Entry {
        weak let store: MemoryStore?
    }

    private static let shared = Mutex<[String: Entry]>([:])

    /// A URL with which others in this process can open the same log; nil if it is not in memory.
    package static func share(_ log: any EventLog) -> String? {
        guard let store = (log as? MemoryLog)?.store else { return nil }
        let url = "memory:\(UInt64.random(in: 0 ... .max))"
        shared.withLock { all in
            all = all.filter { $0.value.store != nil }
            all[url] = Entry(store: store)
        }
        return url
    }

    /// A new log for `memory:`, or a shared one; nil for any other URL.
    static func open(_ url: String) -> MemoryLog? {
        if url == "memory:" {
            return MemoryLog(
                MemoryStore { Timestamp(milliseconds: SystemClock.wallMilliseconds()) })
        }
        return shared.withLock { $0[url]?.store }.map { MemoryLog($0, url: url) }
    }
}
