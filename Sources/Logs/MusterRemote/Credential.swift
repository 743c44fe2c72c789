import Glibc
import MusterFormat
package import MusterLog
import MusterRuntime

/// How a client proves who it is, and how it recognizes the server: the content of `--credential`.
///
/// Each line has a name and a value. No message repeats a value, because it may be a token.
package struct Credential: Sendable {
    package var token: String?
    /// The hashes of the public keys that the server may have, as curl writes them.
    package var fingerprints: [String] = []
    /// The URL of an HTTP proxy through which the server is reached.
    private(set) var proxy: String?
    /// Paths of PEM files. Without an authority and a fingerprint, those of the system are trusted.
    private(set) var authority: String?
    private(set) var certificate: String?
    private(set) var key: String?
    /// The file that it was read from.
    private var path: String?

    /// The start of the tokens that Muster makes, for scanners of secrets.
    package static let tokenPrefix = "mst_"
    private static let bytesMax = 16 << 10

    package init() {}

    /// - Parameter path: nil: the one in `MUSTER_CREDENTIAL`.
    /// - Throws: `permission`, with what is wrong with the file.
    package init(file path: String?, for log: String) throws(LogError) {
        guard let path = path ?? getenv("MUSTER_CREDENTIAL").map({ String(cString: $0) }) else {
            throw .permission(log: log, reason: "it needs a credential; see `muster help token`")
        }
        let bytes: [UInt8]
        do {
            bytes = try FileContent.read(path, upTo: Self.bytesMax + 1)
        } catch {
            // Somebody may have given the token in place of its file.
            throw .permission(
                log: log, reason: "the file of the credential cannot be opened: \(error)")
        }
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
        if let trouble = take(bytes, in: folder) {
            throw .permission(log: log, reason: "\(path) \(trouble)")
        }
        self.path = path
    }

    /// Takes what the file has now, so that a new token or a new key of the server needs no restart.
    mutating func readAgain() {
        // A file that is being written is read again at the next attempt. It must not end the check of the key.
        guard let path, let new = try? Credential(file: path, for: ""),
            fingerprints.isEmpty || !new.fingerprints.isEmpty,
            authority == nil || new.authority != nil
        else { return }
        self = new
    }

    /// - Returns: what is wrong with the file; nil if nothing is.
    private mutating func take(_ bytes: [UInt8], in folder: String) -> String? {
        if bytes.count > Self.bytesMax { return "has more than \(Self.bytesMax) bytes" }
        guard let text = SavedText.string(bytes) else { return "has " + SavedText.zeroBytes }
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (index, line) in lines.map(\.withoutComment.bare).enumerated()
        where !["", "---", "..."].contains(line) {
            if let trouble = take(line: line, in: folder) {
                return "has in line \(index + 1) \(trouble)"
            }
        }
        return token == nil && certificate == nil ? "names no token and no certificate" : nil
    }

    private mutating func take(line: Substring, in folder: String) -> String? {
        func isSeparator(_ character: Character) -> Bool {
            character.isWhitespace || character == ":" || character == "="
        }
        let name = line.prefix { !isSeparator($0) }
        let value = String(line[name.endIndex...].drop(while: isSeparator).bare)
        let path = value.hasPrefix("/") ? value : folder + value
        switch name.lowercased() {
        case "token": return take(token: value)
        case "fingerprint":
            fingerprints.append(value)
            let hash = value.hasPrefix("sha256//") ? Base64.bytes(of: "\(value.dropFirst(8))") : nil
            return hash?.count == 32 ? nil : "a fingerprint that is not sha256// and 44 characters"
        case "proxy": return take(proxy: value)
        case "authority": authority = path
        case "certificate": certificate = path
        case "key": key = path
        case _ where value.isEmpty: return take(token: String(line))
        default: return "none of token, fingerprint, authority, certificate, key and proxy"
        }
        return access(path, R_OK) == 0 ? nil : "a file that cannot be read"
    }

    /// libcurl would repeat a URL that it cannot read, and so its password.
    private mutating func take(proxy url: String) -> String? {
        proxy = url
        let scheme = "http://"
        guard url.hasPrefix(scheme) else { return "a proxy that is not http://HOST:PORT" }
        let rest = url.dropFirst(scheme.count)
        let login = rest[..<(rest.lastIndex(of: "@") ?? rest.startIndex)]
        return login.contains { "@/#? ".contains($0) }
            ? "a proxy whose login has one of @ / # ? or a space; write them as %40 %2F %23 %3F %20"
            : nil
    }

    private mutating func take(token value: String) -> String? {
        if token != nil { return "a second token, or the rest of a broken line" }
        token = value
        let isPlain = !value.isEmpty && value.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F }
        return isPlain ? nil : "a token that is empty or contains a space"
    }
}

extension Substring {
    /// The line up to a `#` at its beginning or after a space, outside of quotes.
    fileprivate var withoutComment: Substring {
        var quote: Character?
        var previous: Character = " "
        for (index, character) in zip(indices, self) {
            let beginsWord = previous.isWhitespace || previous == "=" || previous == ":"
            if character == quote {
                quote = nil
            } else if quote == nil, beginsWord, character == "\"" || character == "'" {
                quote = character
            } else if quote == nil, character == "#", previous.isWhitespace {
                return self[..<index]
            }
            previous = character
        }
        return self
    }

    /// The text without spaces and quotes at its ends.
    fileprivate var bare: Substring {
        func isPadding(_ character: Character) -> Bool {
            character.isWhitespace || character == "\"" || character == "'"
        }
        let start = drop(while: isPadding)
        return start.dropLast(start.reversed().prefix(while: isPadding).count)
    }
}
