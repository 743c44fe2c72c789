import Glibc
import MusterCommandLine
import MusterHTTP
import MusterRuntime

/// The metrics that every process has. Their names are those of the client libraries of Prometheus.
struct ProcessMetrics: Sendable {
    let call: Invocation
    private let start = SystemClock.wallMilliseconds()

    func write(to page: inout MetricsPage) {
        page.add(
            "muster_build_info", .gauge, "The version of the program.",
            [.init(["version": call.program.version], 1)])
        page.add(
            "process_start_time_seconds", .gauge,
            "The start time of the process, in seconds since 1970.",
            Double(start) / 1000)
        var time = timespec()
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        page.add(
            "process_cpu_seconds_total", .counter, "Processor time used.",
            Double(time.tv_sec) + Double(time.tv_nsec) / 1e9)
        var usage = rusage()
        getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
        page.add(
            "process_max_resident_memory_bytes", .gauge, "The maximum memory use of the process.",
            Double(usage.ru_maxrss) * 1024)
        // Without this file, the metric is omitted.
        let pages = (try? call.context.readFile("/proc/self/statm"))?.split(separator: 0x20)
        if let pages, pages.count > 1, let count = Int(String(decoding: pages[1], as: UTF8.self)) {
            page.add(
                "process_resident_memory_bytes", .gauge, "Memory in use.",
                Double(count * sysconf(Int32(_SC_PAGESIZE))))
        }
        page.add(
            "process_open_fds", .gauge, "Open files and connections.", Double(Self.openFiles()))
        page.add(
            "muster_certificate_expiry_timestamp_seconds", .gauge,
            "When the certificate of an address of this process expires, in seconds since 1970.",
            ServedCertificates.ends.map { .init(["address": $0.address], Double($0.end)) })
    }

    private static func openFiles() -> Int {
        guard let folder = opendir("/proc/self/fd") else { return 0 }
        defer { closedir(folder) }
        var count = 0
        while readdir(folder) != nil { count += 1 }
        // Three entries do not count: the folder itself, its parent, and the descriptor that reads
        // it.
        return max(0, count - 3)
    }
}
