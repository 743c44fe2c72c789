internal import CLibcurl
internal import MusterModel
internal import MusterWire

/// A user of Kafka, and how the password is checked.
package struct KafkaLogin: Hashable, Sendable {
    package var mechanism: Mechanism
    package var name: String
    package var password: String

    /// A SASL mechanism.
    package enum Mechanism: String, CaseIterable, Hashable, Sendable {
        case plain = "PLAIN"
        case scram256 = "SCRAM-SHA-256"
        case scram512 = "SCRAM-SHA-512"
    }

    /// Exchanges the messages of the mechanism.
    ///
    /// - Parameter send: sends a message and returns the server's answer.
    func run(
        _ send: ([UInt8]) throws(KafkaProblem) -> [UInt8]
    ) throws(KafkaProblem) {
        switch mechanism {
        case .plain: _ = try send([0] + name.utf8 + [0] + password.utf8)
        case .scram256: try ScramExchange(self, EVP_sha256()).run(send)
        case .scram512: try ScramExchange(self, EVP_sha512()).run(send)
        }
    }
}

/// The exchange of RFC 5802. The password is not sent, and the server proves that it knows it.
private struct ScramExchange {
    private let login: KafkaLogin
    private let algorithm: OpaquePointer?
    private let nonce = Base64.text(of: (0..<18).map { _ in .random(in: 0...255) })

    /// Kafka requires at least 4,096 rounds. More than this would only occupy the processor.
    private static let roundsMax = 1_000_000

    init(_ login: KafkaLogin, _ algorithm: OpaquePointer?) {
        self.login = login
        self.algorithm = algorithm
    }

    func run(_ send: ([UInt8]) throws(KafkaProblem) -> [UInt8]) throws(KafkaProblem) {
        let name = login.name.replacing("=", with: "=3D").replacing(",", with: "=2C")
        let first = "n=\(name),r=\(nonce)"
        let challenge = String(decoding: try send(Array("n,,\(first)".utf8)), as: UTF8.self)
        let fields = Self.fields(challenge)
        guard let theirs = fields["r"], theirs.hasPrefix(nonce), theirs != nonce,
            let salt = fields["s"].flatMap({ Base64.bytes(of: $0) }),
            let rounds = fields["i"].flatMap({ Int($0) }), (1...Self.roundsMax).contains(rounds)
        else { throw .refused(.accessRefused, "its part of the login is invalid") }
        let salted = stretch(salt, rounds)
        let last = "c=biws,r=\(theirs)"
        let message = "\(first),\(challenge),\(last)"
        let key = sign("Client Key", with: salted)
        let proof = zip(key, sign(message, with: digest(key))).map { $0 ^ $1 }
        let answer = try send(Array("\(last),p=\(Base64.text(of: proof))".utf8))
        let signature = Base64.text(of: sign(message, with: sign("Server Key", with: salted)))
        guard Self.fields(String(decoding: answer, as: UTF8.self))["v"] == signature else {
            throw .refused(
                .accessRefused, "it does not prove that it knows the password of \(login.name)")
        }
    }

    private static func fields(_ text: String) -> [String: String] {
        let pairs = text.split(separator: ",").map { field in
            (String(field.prefix(1)), String(field.dropFirst(2)))
        }
        return Dictionary(pairs) { first, _ in first }
    }

    private var size: Int { Int(EVP_MD_get_size(algorithm)) }

    private func stretch(_ salt: [UInt8], _ rounds: Int) -> [UInt8] {
        var result = [UInt8](repeating: 0, count: size)
        PKCS5_PBKDF2_HMAC(
            login.password, Int32(login.password.utf8.count), salt, Int32(salt.count),
            Int32(rounds), algorithm, Int32(result.count), &result)
        return result
    }

    private func sign(_ text: String, with key: [UInt8]) -> [UInt8] {
        var result = [UInt8](repeating: 0, count: size)
        let bytes = Array(text.utf8)
        HMAC(algorithm, key, Int32(key.count), bytes, bytes.count, &result, nil)
        return result
    }

    private func digest(_ bytes: [UInt8]) -> [UInt8] {
        var result = [UInt8](repeating: 0, count: size)
        EVP_Digest(bytes, bytes.count, &result, nil, algorithm, nil)
        return result
    }
}
