// A writer process that tests start and kill. It appends numbered records without a pause, with
// many in flight, and writes the acknowledged ones to standard output.
//
//     muster-log-torture PATH WRITER FIRST
//
// Each acknowledged record is one line, "NUMBER OFFSET". The records are in partition 0 of the
// topic `events`. Their key is WRITER, and their value is "WRITER NUMBER " and padding that depends
// on the number. Every hundredth number is also written to the compacted topic `members`, with one
// of a few keys. Maintenance and leases run at the same time, so that a kill can interrupt them,
// too.

import Dispatch
import Glibc
import MusterLog
import MusterModel
import MusterSQLite

/// Writes the line immediately. A buffered line would be lost if the process is killed.
@Sendable func printLine(_ line: String, to descriptor: Int32 = STDOUT_FILENO) {
    let bytes = Array((line + "\n").utf8)
    _ = write(descriptor, bytes, bytes.count)
}

let arguments = CommandLine.arguments
guard arguments.count == 4, let first = Int(arguments[3]) else {
    printLine("usage: muster-log-torture PATH WRITER FIRST", to: STDERR_FILENO)
    exit(2)
}
let (path, writer) = (arguments[1], arguments[2])

do {
    var options = SQLiteLog.Options()
    options.upkeepInterval = .milliseconds(30)
    options.lease = .milliseconds(500)
    options.checkpointPages = 50
    let log = try await SQLiteLog.open(path: path, options: options)
    let owned = log.assignments(group: "torture", member: writer)
    let flight = DispatchSemaphore(value: 64)
    let events = TopicPartition(.events, 0)
    DispatchQueue.global().async {
        // The loop has an end that no run reaches. The optimizer of Swift 6.3 never finishes with a
        // closure that cannot return.
        for number in first..<Int.max {
            flight.wait()
            let (current, size) = (number, number * 7919 % 3000)
            let value = "\(writer) \(current) " + String(repeating: "x", count: size)
            log.submit(NewRecord(events, key: Array(writer.utf8), value: Array(value.utf8))) {
                result in
                switch result {
                case .success(let appended): printLine("\(current) \(appended.offset)")
                case .failure(let error):
                    printLine("\(error)\n", to: STDERR_FILENO)
                    exit(1)
                }
                flight.signal()
            }
            if current % 100 == 0 {
                let key = Array("\(writer)\(current / 100 % 3)".utf8)
                log.submit(
                    NewRecord(
                        TopicPartition(.members, 0), key: key, value: Array("\(current)".utf8))
                ) { _ in }
            }
        }
    }
    for await _ in owned {}
} catch {
    printLine("\(error)\n", to: STDERR_FILENO)
    exit(1)
}
