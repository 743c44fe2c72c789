package import MusterAgent
import MusterKafka

/// Reads the settings for TLS and login from the properties file that users already have for Kafka's
/// own tools (`--command-config`).
package struct KafkaClientFile {
    private let path: String
    private let properties: JavaProperties
    /// The login must have the same characters as for Kafka's tools. Names of files need not.
    private let module: String?

    /// Files with keys and certificates are much smaller.
    private static let bytesMax = 1 << 20

    /// - Parameter path: the name of the file, for messages.
    package init(_ content: [UInt8], path: String) {
        self.path = path
        properties = JavaProperties(content)
        module = JavaProperties(content, isLatin: true)["sasl.jaas.config"]
    }

    /// What the properties say about TLS and login.
    ///
    /// - Throws: an error that names the unusable file or property.
    package func security() throws(LocalProblem) -> KafkaSecurity {
        var security = KafkaSecurity()
        let name = (properties["security.protocol"] ?? "PLAINTEXT").uppercased()
        guard ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].contains(name) else {
            throw problem("security.protocol is \(name)", "it can be SSL, SASL_SSL or PLAINTEXT")
        }
        security.isEncrypted = name.hasSuffix("SSL")
        if security.isEncrypted {
            security.authorities = try authorities()
            if let text = security.authorities, CertificateEnd.daysLeft(pem: text) == nil {
                throw problem("the truststore has no certificate", "add that of the authority")
            }
            security.certificate = try certificate()
            // Kafka's documentation switches the check off with an empty value.
            security.checksHost =
                properties.values["ssl.endpoint.identification.algorithm"] != ""
        }
        if name.hasPrefix("SASL") { security.login = try login() }
        return security
    }

    // MARK: Login

    private func login() throws(LocalProblem) -> KafkaLogin {
        let name = (properties["sasl.mechanism"] ?? "GSSAPI").uppercased()
        guard let mechanism = KafkaLogin.Mechanism(rawValue: name) else {
            let known = KafkaLogin.Mechanism.allCases.map(\.rawValue).joined(separator: ", ")
            throw problem("sasl.mechanism is \(name)", "supported are \(known)")
        }
        guard let module else {
            throw problem("sasl.jaas.config is missing", "it contains username and password")
        }
        let options = LoginModule(module).options
        guard let user = options["username"], let password = options["password"] else {
            throw problem("sasl.jaas.config has no username or no password", "name both")
        }
        return KafkaLogin(mechanism: mechanism, name: user, password: password)
    }

    // MARK: TLS

    private func authorities() throws(LocalProblem) -> [UInt8]? {
        if let text = pem("ssl.truststore.certificates") { return text }
        guard let name = properties["ssl.truststore.location"] else { return nil }
        let password = properties["ssl.truststore.password"] ?? ""
        guard let certificates = try store(name).certificates(password: password) else {
            throw LocalProblem("\(name) cannot be opened with ssl.truststore.password")
        }
        return certificates
    }

    private func certificate() throws(LocalProblem) -> KafkaSecurity.Certificate? {
        let password = properties["ssl.key.password"] ?? properties["ssl.keystore.password"]
        if let chain = pem("ssl.keystore.certificate.chain") {
            return .init(
                content: chain, key: pem("ssl.keystore.key"), password: password, isPKCS12: false)
        }
        guard let name = properties["ssl.keystore.location"] else { return nil }
        switch try store(name) {
        case .pem(let content):
            return .init(content: content, key: nil, password: password, isPKCS12: false)
        case .pkcs12(let content):
            let password = properties["ssl.keystore.password"] ?? password
            return .init(content: content, key: nil, password: password, isPKCS12: true)
        }
    }

    private func store(_ name: String) throws(LocalProblem) -> KeyStore {
        guard let store = KeyStore(try LocalFile.content(of: name, max: Self.bytesMax)) else {
            throw LocalProblem(KeyStore.adviceForJKS(name))
        }
        return store
    }

    private func pem(_ property: String) -> [UInt8]? {
        properties[property].map { PEMText.lined(Array($0.utf8)) }
    }

    private func problem(_ what: String, _ advice: String) -> LocalProblem {
        LocalProblem("\(path): \(what); \(advice)", .name)
    }
}
