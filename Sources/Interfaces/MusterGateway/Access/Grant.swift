import MusterLog
package import MusterModel
package import MusterRemote
package import MusterWire

/// A credential as the server knows it. It contains no secret.
package struct Grant: Hashable, Sendable {
    /// Names it in lists and in the journal.
    package private(set) var id: String
    package private(set) var owner: CredentialOwner
    package private(set) var created: Timestamp
    /// The hash of its token; nil for a certificate.
    private(set) var tokenHash: Hash?
    /// The common name of its client certificates; nil for a token.
    package private(set) var certificateName: String?

    /// A grant for whoever knows the token with this hash.
    package init(_ owner: CredentialOwner, tokenHash: Hash, created: Timestamp) {
        id = String("\(tokenHash)".prefix(12))
        self.owner = owner
        self.created = created
        self.tokenHash = tokenHash
    }

    /// A grant for the certificates with this name.
    package init(_ owner: CredentialOwner, certificateName: String, created: Timestamp) {
        self.init(owner, tokenHash: Self.hash(of: Self.newToken()), created: created)
        tokenHash = nil
        self.certificateName = certificateName
    }

    /// How an input names it.
    package var signature: String { "\(owner), credential \(id)" }

    /// A token with 256 random bits. Nobody can guess it, so a plain hash protects it.
    package static func newToken() -> String {
        var random = SystemRandomNumberGenerator()
        let bits = Hash(words: (random.next(), random.next(), random.next(), random.next()))
        return Credential.tokenPrefix + "\(bits)"
    }

    /// What the server keeps of a token.
    package static func hash(of token: String) -> Hash { SHA256.hash(of: Array(token.utf8)) }
}

extension Grant: WireObject {
    package static var zero: Self { Self(.zero, tokenHash: .zero, created: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The id.")
        try owner.visit(&field)
        try field("created", &created, "When it was made.")
        try field("sha256", &tokenHash, "The hash of the token.")
        try field("certificateName", &certificateName, "The common name of the certificate.")
    }
}
