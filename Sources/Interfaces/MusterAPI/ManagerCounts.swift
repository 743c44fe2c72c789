package import MusterHTTP
package import MusterManager

/// Counts the work of a manager since its start, for metrics.
package struct ManagerCounts: Sendable {
    let loop: LoopCounts
    /// The number of partitions that the manager works on.
    let partitions: Int

    package init(loop: LoopCounts = LoopCounts(), partitions: Int = 0) {
        self.loop = loop
        self.partitions = partitions
    }

    /// Adds the counts to the page.
    package func write(to page: inout MetricsPage) {
        page.add(
            "muster_manager_partitions", .gauge, "Partitions of this manager.",
            Double(partitions))
        page.add(
            "muster_manager_queued_inputs", .gauge,
            "Inputs that were read and wait for a decision.",
            Double(loop.queued))
        let counters: [(name: String, help: String, value: UInt64)] = [
            ("heard", "Received heartbeats and reports.", loop.heard),
            (
                "considered_inputs", "Processed facts, requests and timers.",
                loop.considered
            ),
            ("decisions", "Written decisions.", loop.decided),
            ("resets", "Number of times that another manager decided first.", loop.resets),
            ("quarantined_inputs", "Inputs that could not be read.", loop.quarantined),
            ("published_records", "Published commands and views.", loop.published),
        ]
        for counter in counters {
            page.add(
                "muster_manager_\(counter.name)_total", .counter, counter.help,
                Double(counter.value))
        }
    }
}
