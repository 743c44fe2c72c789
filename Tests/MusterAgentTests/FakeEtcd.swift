import Glibc
import MusterRuntime

/// An HTTP server on its own port with responses from the test. It handles one request per
/// connection.
struct FakeEtcd {
    let url: String

    /// Runs the body while the server runs.
    ///
    /// - Parameter answer: returns the JSON response for the path of a request and the rest after
    ///   the path. An object that starts with `error` is sent with the status 400.
    static func with<Result>(
        _ answer: @escaping @Sendable (_ path: String, _ rest: String) -> String,
        _ body: (FakeEtcd) async throws -> Result
    ) async throws -> Result {
        try await with(
            bytes: { request in
                let words = request.split(separator: " ", maxSplits: 2)
                guard words.count == 3 else { return [] }
                let body = answer(String(words[1]), String(words[2]))
                let status = body.hasPrefix(#"{"error""#) ? "400 Bad Request" : "200 OK"
                let head = "HTTP/1.1 \(status)\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
                return Array((head + body).utf8)
            }, body)
    }

    /// Runs the body while a server sends these bytes, which need not be HTTP. If they are nil, the
    /// client gets no response.
    static func with<Result>(
        bytes answer: @escaping @Sendable (_ request: String) -> [UInt8]?,
        _ body: (FakeEtcd) async throws -> Result
    ) async throws -> Result {
        let (listener, port) = try listen()
        BlockingThread.start {
            while true {
                let connection = accept(listener, nil, nil)
                if connection < 0 {
                    close(listener)
                    return
                }
                serve(connection, answer)
                close(connection)
            }
        }
        // This ends `accept`, and then the thread.
        defer { shutdown(listener, Int32(SHUT_RDWR)) }
        return try await body(FakeEtcd(url: "http://127.0.0.1:\(port)"))
    }

    private struct NoSocket: Error { let code: Int32 }

    private static func listen() throws -> (Int32, UInt16) {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isOpen = withUnsafeMutablePointer(to: &address) { place in
            place.withMemoryRebound(to: sockaddr.self, capacity: 1) { place in
                bind(listener, place, length) == 0 && Glibc.listen(listener, 16) == 0
                    && getsockname(listener, place, &length) == 0
            }
        }
        guard listener >= 0, isOpen else { throw NoSocket(code: errno) }
        return (listener, UInt16(bigEndian: address.sin_port))
    }

    /// Handles one request. The agent sends it immediately and in one piece.
    private static func serve(_ connection: Int32, _ answer: (String) -> [UInt8]?) {
        var bytes = [UInt8](repeating: 0, count: 64 * 1024)
        let count = recv(connection, &bytes, bytes.count, 0)
        guard let whole = answer(String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self))
        else {
            // This waits for the end of the connection.
            _ = recv(connection, &bytes, bytes.count, 0)
            return
        }
        var rest = whole[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            if count <= 0 { return }
            rest = rest.dropFirst(count)
        }
    }
}
