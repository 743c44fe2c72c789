import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import Testing

/// A full disk and failed synchronizations. No append is stored partially, and the log works again
/// afterwards.
@Suite(.timeLimit(.minutes(30)))
struct FailingDiskTests {
    @Test func `appends fail only while the disk is full, and reads work`() async throws {
        try await withTemporaryDirectory { directory in
            let (log, layer) = try await openWatchedLog(in: directory)
            for number in 0..<10 { _ = try await log.append(record("\(number)")) }
            layer.fail(with: .noSpace)
            let burst = (10..<60).map { number in
                Task { try await log.append(record("lost \(number)")) }
            }
            for append in burst {
                let error = await #expect(throws: LogError.self) { _ = try await append.value }
                guard case .full = error else {
                    Issue.record("\(String(describing: error))")
                    continue
                }
            }
            #expect(try await log.readAll(of: journal).count == 10)
            layer.fail(with: nil)
            let next = try await log.append(record("10"))
            #expect(next.offset == Offset(10))
            let values = try await log.readAll(of: journal).map {
                String(decoding: $0.value ?? [], as: UTF8.self)
            }
            #expect(values == (0...10).map { "\($0)" })
            await log.close()
        }
    }

    @Test func `an append is not acknowledged if its synchronization fails`() async throws {
        try await withTemporaryDirectory { directory in
            let (log, layer) = try await openWatchedLog(in: directory)
            _ = try await log.append(record("0"))
            layer.fail(with: .syncFails)
            let error = await #expect(throws: LogError.self) {
                _ = try await log.append(record("unsure"))
            }
            #expect(error?.isTransient == true)
            layer.fail(with: nil)
            let after = try await log.append(record("after"))
            let records = try await log.readAll(of: journal)
            #expect(records.last?.position.offset == after.offset)
            #expect(records.last?.value == Array("after".utf8))
            await log.close()
        }
    }
}
