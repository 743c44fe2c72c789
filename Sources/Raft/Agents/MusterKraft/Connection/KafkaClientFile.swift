package import MusterAgent
import MusterKafka
import MusterLog

/// Reads the settings for TLS and login from the properties file that users already have for Kafka's
/// own tools (`--command-config`).
package struct KafkaClientFile {
    private let path: String
    /// With the names of librdkafka.
    private let properties: [String: String]
    /// Keeps the files that `properties` name.
    private var files = SettingFiles()

    /// - Throws: an error that names the unusable file or property.
    package init(_ path: String) throws(LocalProblem) {
        self.path = path
        do {
            properties = try ClientProperties(path, servers: "", &files).values.filter {
                !$1.isEmpty
            }
        } catch {
            throw LocalProblem("\(error)", .name)
        }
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
            security.authorities = try content(of: "ssl.ca.location")
            if let text = security.authorities, CertificateEnd.daysLeft(pem: text) == nil {
                throw problem("the truststore has no certificate", "add that of the authority")
            }
            security.certificate = try certificate()
            security.checksHost = properties["ssl.endpoint.identification.algorithm"] != "none"
        }
        if name.hasPrefix("SASL") { security.login = try login() }
        return security
    }

    private func login() throws(LocalProblem) -> KafkaLogin {
        let name = properties["sasl.mechanism"] ?? "GSSAPI"
        guard let mechanism = KafkaLogin.Mechanism(rawValue: name) else {
            let known = KafkaLogin.Mechanism.allCases.map(\.rawValue).joined(separator: ", ")
            throw problem("sasl.mechanism is \(name)", "supported are \(known)")
        }
        guard let user = properties["sasl.username"], let password = properties["sasl.password"]
        else {
            throw problem("sasl.jaas.config is missing", "it contains username and password")
        }
        return KafkaLogin(mechanism: mechanism, name: user, password: password)
    }

    private func certificate() throws(LocalProblem) -> KafkaSecurity.Certificate? {
        let (ofKey, ofStore) = (properties["ssl.key.password"], properties["ssl.keystore.password"])
        if let chain = try content(of: "ssl.certificate.location") {
            return .init(
                content: chain, key: try content(of: "ssl.key.location"),
                password: ofKey ?? ofStore,
                isPKCS12: false)
        }
        return try content(of: "ssl.keystore.location").map {
            .init(content: $0, key: nil, password: ofStore ?? ofKey, isPKCS12: true)
        }
    }

    /// The content of the file that a property names; nil if it is not set.
    private func content(of property: String) throws(LocalProblem) -> [UInt8]? {
        guard let name = properties[property] else { return nil }
        defer { extendLifetime(files) }
        return try LocalFile.content(of: name, max: 1 << 20)
    }

    private func problem(_ what: String, _ advice: String) -> LocalProblem {
        LocalProblem("\(path): \(what); \(advice)", .name)
    }
}
