import Glibc
package import MusterAgent
package import MusterHTTP
import MusterRuntime
import MusterWire

/// The folder with the credentials that a server accepts, and with its own key.
///
/// They are not in the log, so that agents can announce themselves to a new one.
package struct AccessFolder: Sendable {
    package let path: String

    /// One `Grant` on each line.
    private static let list = "credentials.jsonl"
    private static let certificate = "certificate.pem"
    private static let key = "key.pem"
    private static let nextCertificate = "certificate.next.pem"
    private static let nextKey = "key.next.pem"
    private static let note = "server"
    private static let journal = "journal"
    private static let bytesMax = 64 << 20

    package init(_ path: String) { self.path = path }

    package var exists: Bool { LocalFile.exists(path) }

    /// Creates the folder and an empty list, unless they exist.
    package func prepare() throws(LocalProblem) {
        try LocalFile.makeFolder(path)
        _ = try content(of: Self.list) { [] }
    }

    // MARK: Credentials

    /// All credentials, the oldest first.
    package func grants() throws(LocalProblem) -> [Grant] {
        let file = "\(path)/\(Self.list)"
        guard let bytes = try read(Self.list) else { throw LocalProblem("\(file) does not exist") }
        let reader = JSONReader()
        let lines = SavedText.utf8(bytes).split(separator: 10, omittingEmptySubsequences: false)
        var grants: [Grant] = []
        for (index, line) in lines.enumerated() where line.contains(where: { $0 > 0x20 }) {
            do {
                grants.append(try Grant(Array(line), reader: reader))
            } catch {
                throw LocalProblem("line \(index + 1) of \(file) is damaged: \(error)")
            }
        }
        return grants
    }

    /// Changes the credentials durably. Several processes may do this at the same time.
    package func change<Answer>(_ body: (inout [Grant]) throws -> Answer) throws -> Answer {
        let lock = try locked()
        defer { close(lock) }
        var all = try grants()
        let answer = try body(&all)
        try write(all.flatMap { $0.json() + [10] }, to: Self.list)
        return answer
    }

    /// Numbers that change with the list; empty if it cannot be seen.
    var version: [Int] {
        var found = stat()
        guard stat(path + "/" + Self.list, &found) == 0 else { return [] }
        let inode = Int(truncatingIfNeeded: found.st_ino)
        return [inode, found.st_size, found.st_ctim.tv_sec, found.st_ctim.tv_nsec]
    }

    // MARK: The server

    /// The server's own key and certificate. Each is made if it is missing, and so is the certificate of
    /// a key that is to follow.
    package func security(names: [String]) throws(LocalProblem) -> HTTPSettings.Security {
        let lock = try locked()
        defer { close(lock) }
        let key = try made(Self.key, by: OwnCertificate.makeKey)
        let certificate = try made(Self.certificate) { OwnCertificate.make(key: key, names: names) }
        if let next = try read(Self.nextKey) {
            // Only clients other than Muster's need it before the change.
            _ = try? made(Self.nextCertificate) { OwnCertificate.make(key: next, names: names) }
        }
        return HTTPSettings.Security(certificate: certificate, key: key)
    }

    /// Makes the key that is to follow, unless it exists.
    ///
    /// - Returns: its fingerprint.
    package func prepareNextKey() throws(LocalProblem) -> String {
        let lock = try locked()
        defer { close(lock) }
        if try read(Self.nextKey) == nil { try remove(Self.nextCertificate) }
        return try fingerprint(ofKey: made(Self.nextKey, by: OwnCertificate.makeKey))
    }

    /// The fingerprint of the key that is to follow; nil if there is none.
    package func nextFingerprint() throws(LocalProblem) -> String? {
        guard let key = try read(Self.nextKey) else { return nil }
        return try fingerprint(ofKey: key)
    }

    /// Puts that key in place of the present one. After a crash at any point, the folder has a key, and either
    /// its certificate or none.
    ///
    /// - Returns: its fingerprint; nil if there is no such key.
    package func useNextKey() throws(LocalProblem) -> String? {
        let lock = try locked()
        defer { close(lock) }
        guard let key = try read(Self.nextKey) else { return nil }
        let new = try fingerprint(ofKey: key)
        try remove(Self.certificate)
        try write(key, to: Self.key)
        if let certificate = try read(Self.nextCertificate) {
            try write(certificate, to: Self.certificate)
        }
        if case (let url?, _?) = try server() {
            try write(Array("\(url)\n\(new)\n".utf8), to: Self.note)
        }
        try remove(Self.nextKey)
        try remove(Self.nextCertificate)
        return new
    }

    private func fingerprint(ofKey key: [UInt8]) throws(LocalProblem) -> String {
        guard
            let found = OwnCertificate.make(key: key, names: []).flatMap(OwnCertificate.fingerprint)
        else { throw LocalProblem("\(path)/\(Self.nextKey) is no key; delete it") }
        return found
    }

    /// What the server that has started last has noted for new credentials.
    package func server() throws(LocalProblem) -> (url: String?, fingerprint: String?) {
        let lines = String(decoding: try read(Self.note) ?? [], as: UTF8.self)
            .split(whereSeparator: \.isNewline).map(String.init)
        return (lines.first, lines.dropFirst().first)
    }

    /// Notes how clients find and recognize the server.
    ///
    /// - Parameter certificate: nil if it is from an authority, which may renew it with another key.
    package func note(url: String, certificate: [UInt8]?) {
        let fingerprint = certificate.flatMap(OwnCertificate.fingerprint)
        // If the folder is a copy that nobody can change, no credentials are made in it.
        try? write(Array("\(url)\n\(fingerprint ?? "")\n".utf8), to: Self.note)
    }

    /// The file with the identity of the first journal that was served with this folder.
    package var journalPath: String { "\(path)/\(Self.journal)" }

    /// The journal that was served before, if it is not this one. The first call notes this one.
    package func earlierJournal(than present: String) -> String? {
        // A folder that nobody can change remembers nothing.
        let noted = try? content(of: Self.journal) { Array("\(present)\n".utf8) }
        let known = String(decoding: noted?.prefix(64) ?? [], as: UTF8.self).filter(\.isHexDigit)
        return known.isEmpty || known == present ? nil : known
    }

    // MARK: Files

    private func content(of name: String, orElse make: () -> [UInt8]?) throws(LocalProblem)
        -> [UInt8]
    {
        let lock = try locked()
        defer { close(lock) }
        return try made(name, by: make)
    }

    /// The same for a caller that holds the lock.
    private func made(_ name: String, by make: () -> [UInt8]?) throws(LocalProblem) -> [UInt8] {
        if let known = try read(name) { return known }
        guard let made = make() else { throw LocalProblem("GnuTLS cannot make \(path)/\(name)") }
        try write(made, to: name)
        return made
    }

    private func read(_ name: String) throws(LocalProblem) -> [UInt8]? {
        try LocalFile.read("\(path)/\(name)", max: Self.bytesMax)
    }

    private func remove(_ name: String) throws(LocalProblem) {
        let file = "\(path)/\(name)"
        guard unlink(file) == 0 || errno == ENOENT else { throw .last(file) }
        try LocalFile.keepNames(of: file)
    }

    /// What root writes belongs to the owner of the folder, so that the server can read it.
    private func write(_ bytes: [UInt8], to name: String) throws(LocalProblem) {
        var folder = stat()
        let isForeign = stat(path, &folder) == 0 && folder.st_uid != geteuid()
        let file = try LocalFile.replace(
            "\(path)/\(name)", with: bytes, owner: isForeign ? (folder.st_uid, folder.st_gid) : nil)
        try LocalFile.keepNames(of: file.path)
    }

    /// - Returns: a descriptor that holds the lock of the folder until it is closed.
    private func locked() throws(LocalProblem) -> Int32 {
        let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .last(path) }
        while flock(descriptor, LOCK_EX) != 0 && errno == EINTR {}
        return descriptor
    }
}

extension OwnCertificate {
    /// What a `Credential` recognizes the key of a certificate by.
    package static func fingerprint(of certificate: [UInt8]) -> String? {
        keyHash(of: certificate).map { "sha256//" + Base64.text(of: $0) }
    }
}
