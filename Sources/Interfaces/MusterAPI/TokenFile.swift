package import MusterCommandLine
package import MusterGateway
import MusterLog
package import MusterModel
package import MusterRemote
import MusterRuntime

/// The persons who may send requests: a file with a name and a token on each line.
///
/// The file is read for each request, so an added or removed token takes effect immediately.
package struct TokenFile: Sendable {
    /// The owners by the hash of their token. Comparing hashes reveals nothing about a token.
    private let read: @Sendable () throws(CommandError) -> [Hash: Principal]

    static let lengthMin = 20

    package init(_ path: String, _ context: ProcessContext) {
        read = { () throws(CommandError) in try Self.parse(try context.read(path), path) }
    }

    /// Creates a list with one token, without a file.
    package init(_ token: String, of owner: Principal) {
        let known = [SHA256.hash(of: Array(token.utf8)): owner]
        read = { () throws(CommandError) in known }
    }

    /// Reads the file once, to find errors early.
    ///
    /// - Returns: whether the file contains a token.
    package func check() throws(CommandError) -> Bool { try !read().isEmpty }

    /// The persons as credentials with this role.
    package func grants(as role: CredentialOwner.Role) throws(CommandError) -> [Grant] {
        try read().map { Grant(CredentialOwner(role, $0.value), tokenHash: $0.key, created: .zero) }
    }

    func owner(of token: String) throws(CommandError) -> Principal? {
        try read()[SHA256.hash(of: Array(token.utf8))]
    }

    private static func parse(
        _ bytes: [UInt8], _ path: String
    ) throws(CommandError) -> [Hash: Principal] {
        guard let text = String(validating: SavedText.utf8(bytes), as: UTF8.self),
            !text.utf8.contains(0)
        else {
            throw .usage("the file \(path) is not UTF-8 text")
        }
        var found: [Hash: Principal] = [:]
        for (index, line) in text.split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline
        )
        .enumerated() {
            let words = line.split(whereSeparator: \.isWhitespace)
            if words.isEmpty || words[0].hasPrefix("#") { continue }
            let place: EscapedText = "line \(index + 1) of \(path)"
            guard words.count == 2 else {
                throw .usage(
                    place + " needs a name and a token", advice: "for example: alice 6f1c…")
            }
            let owner: Principal
            do {
                owner = try Principal(String(words[0]))
            } catch {
                throw .usage(place + ": the name \"\(String(words[0]))\" \(error.description)")
            }
            guard words[1].utf8.count >= lengthMin else {
                throw .usage(
                    place + ": the token has less than \(lengthMin) characters",
                    advice: "create a token with: openssl rand -hex 32")
            }
            let hash = SHA256.hash(of: Array(words[1].utf8))
            guard found.updateValue(owner, forKey: hash) == nil else {
                throw .usage(place + ": another line has the same token")
            }
        }
        return found
    }
}
