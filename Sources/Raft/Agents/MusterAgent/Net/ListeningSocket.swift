internal import Glibc
internal import MusterRuntime

/// Tells the starts of a server apart whose protocol does not: each start opens a new socket, and
/// the kernel gives it a new number. No clock has a part in that.
package enum ListeningSocket {
    /// A number for the socket that listens at this address.
    ///
    /// - Returns: nil unless exactly one socket in the agent's own network namespace listens there.
    package static func identity(host: String, port: UInt16) async -> UInt64? {
        let addresses = await HostAddresses.find([host], within: .seconds(1))
        let (rows, boot) = await BlockingThread.run {
            (["/proc/net/tcp", "/proc/net/tcp6"].flatMap(listeners), bootNumber)
        }
        var found = rows.filter { $0.port == port && addresses.contains($0.address) }
        if found.isEmpty {
            found = rows.filter { $0.port == port && $0.isOnAllInterfaces }
            // A socket on all interfaces says nothing about a server on another machine.
            guard !found.isEmpty,
                await ListenAddress(host: host, port: port, within: .seconds(1)) == .taken
            else { return nil }
        }
        let inodes = Set(found.map(\.inode))
        // The numbers of sockets begin anew at each boot.
        return inodes.count == 1 ? inodes.first.map { boot << 32 ^ $0 } : nil
    }

    /// A line of the kernel's table of sockets.
    private struct Row: Sendable {
        /// In its IPv6 form.
        var address: [UInt8]
        var port: UInt16
        var inode: UInt64

        private static let mapped = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]

        /// Nil if the socket does not listen.
        init?(_ line: String) {
            let fields = line.split(separator: " ")
            guard fields.count > 9, fields[3] == "0A", let inode = UInt64(fields[9]) else {
                return nil
            }
            let place = fields[1].split(separator: ":")
            guard place.count == 2, let port = UInt16(place[1], radix: 16) else { return nil }
            // The address consists of words in the byte order of the machine.
            let bytes = stride(from: 0, to: place[0].count, by: 8).flatMap { offset in
                let word = UInt32(place[0].dropFirst(offset).prefix(8), radix: 16) ?? 0
                return (0..<4).map { UInt8(truncatingIfNeeded: word.bigEndian >> (24 - 8 * $0)) }
            }
            address = bytes.count == 4 ? Self.mapped + bytes : bytes
            (self.port, self.inode) = (port, inode)
        }

        var isOnAllInterfaces: Bool {
            address.allSatisfy { $0 == 0 } || address == Self.mapped + [0, 0, 0, 0]
        }
    }

    /// The kernel lists listening sockets first, so the connections of a busy server are not read.
    private static func listeners(in table: String) -> [Row] {
        guard let file = fopen(table, "re") else { return [] }
        defer { fclose(file) }
        var buffer = [CChar](repeating: 0, count: 512)
        func nextLine() -> String? {
            guard fgets(&buffer, 512, file) != nil else { return nil }
            let bytes = buffer.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }
            return String(decoding: bytes, as: UTF8.self)
        }
        // The first line has the names of the columns.
        _ = nextLine()
        var rows: [Row] = []
        while let row = nextLine().flatMap(Row.init) { rows.append(row) }
        return rows
    }

    private static var bootNumber: UInt64 {
        let id = ProcessTable.read("/proc/sys/kernel/random/boot_id").prefix(7)
        return UInt64(String(decoding: id, as: UTF8.self), radix: 16) ?? 0
    }
}
