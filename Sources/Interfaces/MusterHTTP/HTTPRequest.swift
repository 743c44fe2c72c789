/// The request of a client. The path and the query are decoded.
package struct HTTPRequest: Sendable {
    /// A name with its value: a query parameter or a header.
    package struct Field: Hashable, Sendable {
        package let name: String
        package let value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    package var method: String
    /// The segments of the path; `/` has none.
    package var path: [String]
    package var query: [Field]
    /// Whether the path ends with a slash. A page with relative links needs this.
    package var isFolder: Bool
    /// Names are in lower case.
    package var headers: [Field]
    package var body: [UInt8] = []
    /// The client's address, without its port.
    package var peer = ""
    /// The common name of the client's certificate; nil if it has none that the server trusts.
    package var certificateName: String?
    /// Whether the client's certificate does not count because its time is over.
    package var hasExpiredCertificate = false
    /// Says whose the connection is, and returns how many connections this client has. Call it only
    /// while the request is being answered.
    package var claim: @Sendable (_ owner: String) -> Int = { _ in 1 }

    package init(_ method: String, _ target: HTTPTarget, headers: [Field] = []) {
        self.method = method
        path = target.path
        query = target.query
        isFolder = target.isFolder
        self.headers = headers
    }

    /// Returns the value of a header; nil if the header is missing or occurs several times.
    package func header(_ name: String) -> String? {
        let found = headers.filter { $0.name == name }
        return found.count == 1 ? found[0].value : nil
    }

    /// The members of a header that is a list. It may also occur several times.
    package func list(_ name: String) -> [String] {
        headers.filter { $0.name == name }.flatMap { $0.value.split(separator: ",") }.map(\.trimmed)
    }

    package var isReading: Bool { method == "GET" || method == "HEAD" }

    var announcesBody: Bool {
        headers.contains {
            $0.name == "transfer-encoding" || ($0.name == "content-length" && $0.value != "0")
        }
    }
}

extension Substring {
    /// The text without spaces at its ends.
    var trimmed: String {
        let start = drop { $0.isWhitespace }
        let end = start.reversed().prefix { $0.isWhitespace }.count
        return String(start.dropLast(end))
    }
}

/// The path and the query of a request line.
package struct HTTPTarget: Hashable, Sendable {
    package let path: [String]
    package let query: [HTTPRequest.Field]
    package let isFolder: Bool

    /// Reads `/a/b?name=value`. A slash at the end of the path adds no segment.
    ///
    /// - Returns: nil for other texts, and if an escape sequence is malformed or not UTF-8.
    package init?(_ text: String) {
        guard text.hasPrefix("/") else { return nil }
        let parts = text.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        var path: [String] = []
        for segment in parts[0].dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        {
            guard let decoded = Self.decode(segment) else { return nil }
            path.append(decoded)
        }
        isFolder = path.last == ""
        if isFolder { path.removeLast() }
        var query: [HTTPRequest.Field] = []
        for pair in parts.count > 1 ? parts[1].split(separator: "&") : [] {
            let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = Self.decode(sides[0], isForm: true),
                let value = Self.decode(sides.count > 1 ? sides[1] : "", isForm: true)
            else { return nil }
            query.append(.init(name, value))
        }
        self.path = path
        self.query = query
    }

    /// Replaces the escape sequences of a text; nil if one is malformed or not UTF-8.
    package static func decode(_ text: Substring, isForm: Bool = false) -> String? {
        var bytes: [UInt8] = []
        var rest = text.utf8[...]
        while let byte = rest.popFirst() {
            switch byte {
            case UInt8(ascii: "%"):
                guard let high = rest.popFirst().flatMap(digit),
                    let low = rest.popFirst().flatMap(digit)
                else { return nil }
                bytes.append(high << 4 | low)
            case UInt8(ascii: "+") where isForm: bytes.append(UInt8(ascii: " "))
            default: bytes.append(byte)
            }
        }
        return String(validating: bytes, as: UTF8.self)
    }

    private static func digit(_ byte: UInt8) -> UInt8? {
        Character(Unicode.Scalar(byte)).hexDigitValue.map { UInt8($0) }
    }

    /// Encodes a text as one segment of a path or as a value of a query.
    package static func encode(_ text: String) -> String {
        var encoded = ""
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."),
                UInt8(ascii: "_"), UInt8(ascii: "~"):
                encoded.unicodeScalars.append(Unicode.Scalar(byte))
            default:
                let digits = String(byte, radix: 16, uppercase: true)
                encoded += byte < 16 ? "%0" + digits : "%" + digits
            }
        }
        return encoded
    }
}
