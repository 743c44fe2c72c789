package import MusterLog
import MusterRuntime

/// A properties file of librdkafka or of the Java client, as properties of librdkafka.
///
/// Teams share such a file among their programs. So a setting that Muster cannot use is only named,
/// unless the login depends on it.
package struct ClientProperties {
    package private(set) var values: [String: String] = [:]
    /// The names of the settings that have no effect.
    package private(set) var unused: [String] = []
    private let path: String

    /// Only librdkafka has these. Its files have no escapes, so a backslash belongs to a password.
    private static let ofLibrdkafka = [
        "sasl.password", "ssl.key.location", "sasl.oauthbearer.client.secret",
    ]
    /// The tuning of another program does not suit Muster. Its session timeout would delay each takeover.
    private static let ofConnection = [
        "security.", "ssl.", "enable.ssl.", "https.", "sasl.", "socket.", "client.", "broker.",
        "connections.", "debug",
    ]
    private static let settingsMax = 1_000

    /// - Parameter servers: those of the URL, which the file may repeat.
    /// - Throws: `badProperty`.
    package init(_ path: String, servers: String, _ files: inout SettingFiles) throws(LogError) {
        self.path = path
        try read(files.read(path, of: nil))
        try translateLogin()
        try translateStores(&files)
        let repeated = values["bootstrap.servers"]?.split { $0 == "," || $0 == " " } ?? []
        if repeated.contains(where: servers.split(separator: ",").contains) {
            values["bootstrap.servers"] = nil
        }
        for name in values.keys.sorted() where !Self.isUsable(name) {
            // Anything else may be the rest of a secret that has slipped into a line of its own.
            let isName =
                take(name) != nil
                && (KafkaLibrary.knows(name)
                    || name.wholeMatch(of: #/[a-z_]+(\.[a-z0-9_]+)+/#) != nil)
            let shown = isName ? name : "a line that is not NAME=VALUE"
            if !unused.contains(shown) { unused.append(shown) }
        }
    }

    private mutating func read(_ content: [UInt8]) throws(LogError) {
        let text = SavedText.utf8(content)
        if text.contains(0) {
            throw .badProperty(nil, reason: "\(path) has \(SavedText.zeroBytes)")
        }
        var found = JavaProperties(text, hasEscapes: false).values
        if !Self.ofLibrdkafka.contains(where: found.keys.contains) {
            found = JavaProperties(text).values
            // The login must have the same characters as for Kafka's tools.
            found["sasl.jaas.config"] =
                JavaProperties(text, isLatin: text == content)["sasl.jaas.config"]
        }
        guard found.count <= Self.settingsMax else {
            throw .badProperty(
                nil, reason: "\(path) is no text with at most \(Self.settingsMax) lines NAME=VALUE")
        }
        for (name, value) in found.sorted(by: <) { values[name.lowercased()] = value }
    }

    private static func isUsable(_ name: String) -> Bool {
        ofConnection.contains(where: name.hasPrefix)
            && (KafkaLibrary.knows(name) || KafkaOptions.secret(inFileOf: name) != nil)
    }

    /// Removes a setting. An empty one counts as absent.
    @discardableResult
    private mutating func take(_ name: String) -> String? {
        values.removeValue(forKey: name).flatMap { $0.isEmpty ? nil : $0 }
    }

    private mutating func set(_ name: String, _ value: String?) {
        if let value { values[name] = value }
    }

    // MARK: Login

    private mutating func translateLogin() throws(LogError) {
        set("sasl.mechanism", (take("sasl.mechanisms") ?? take("sasl.mechanism"))?.uppercased())
        for name in ["sasl.login.callback.handler.class", "sasl.client.callback.handler.class"] {
            guard let handler = take(name), !handler.hasPrefix("org.apache.kafka.") else {
                continue
            }
            throw .badProperty(
                name,
                reason:
                    "\(path) names a class that only Java can run; use SCRAM, PLAIN, OAuth with OIDC, or a client certificate"
            )
        }
        if let module = take("sasl.jaas.config") { try translate(LoginModule(module).options) }
        for name in ["client.id", "client.secret"] {
            set("sasl.oauthbearer.\(name)", take("sasl.oauthbearer.client.credentials.\(name)"))
        }
        if values["sasl.oauthbearer.token.endpoint.url"] != nil {
            values["sasl.oauthbearer.method"] = "oidc"
        }
    }

    private mutating func translate(_ module: [String: String]) throws(LogError) {
        if values["sasl.mechanism"] == nil {
            throw .badProperty("sasl.jaas.config", reason: "\(path) also needs sasl.mechanism")
        }
        if module.values.contains(where: { $0.wholeMatch(of: #/\$\{\w+:.*\}/#) != nil }) {
            throw .badProperty(
                "sasl.jaas.config",
                reason:
                    "\(path) uses a config provider of Java; set sasl.username and sasl.password.file instead"
            )
        }
        if values["sasl.mechanism"] == "OAUTHBEARER" {
            set("sasl.oauthbearer.client.id", module["clientId"])
            set("sasl.oauthbearer.client.secret", module["clientSecret"])
            set("sasl.oauthbearer.scope", module["scope"])
            let extensions = module.filter { $0.key.hasPrefix("extension_") }.map {
                "\($0.key.trimmingPrefix("extension_"))=\($0.value)"
            }
            if !extensions.isEmpty {
                set("sasl.oauthbearer.extensions", extensions.sorted().joined(separator: ","))
            }
            return
        }
        guard let user = module["username"], let password = module["password"] else {
            throw .badProperty(
                "sasl.jaas.config",
                reason:
                    "in \(path) it has no username or no password; a line that goes on must end with a backslash"
            )
        }
        set("sasl.username", user)
        set("sasl.password", password)
    }

    // MARK: TLS

    private mutating func translateStores(_ files: inout SettingFiles) throws(LogError) {
        // The content of a store shows its type.
        take("ssl.truststore.type")
        take("ssl.keystore.type")
        let hostCheck = "ssl.endpoint.identification.algorithm"
        if values[hostCheck] == "" { values[hostCheck] = "none" }
        var contents: [String: [UInt8]] = [:]
        contents["ssl.ca.location"] = takePEM("ssl.truststore.certificates")
        contents["ssl.certificate.location"] = takePEM("ssl.keystore.certificate.chain")
        contents["ssl.key.location"] = takePEM("ssl.keystore.key")
        let password = take("ssl.truststore.password") ?? ""
        if let store = try takeStore("ssl.truststore.location", &files) {
            guard let certificates = store.certificates(password: password) else {
                throw .badProperty(
                    "ssl.truststore.password",
                    reason: "in \(path) it is missing, or does not open the truststore")
            }
            contents["ssl.ca.location"] = certificates
        }
        switch try takeStore("ssl.keystore.location", &files) {
        case .pem(let content):
            contents["ssl.certificate.location"] = content
            contents["ssl.key.location"] = content
        case .pkcs12(let content): contents["ssl.keystore.location"] = content
        case nil: break
        }
        for (name, content) in contents { values[name] = try files.keep(content, for: name) }
    }

    private mutating func takePEM(_ name: String) -> [UInt8]? {
        take(name).map { PEMText.lined(Array($0.utf8)) }
    }

    private mutating func takeStore(_ name: String, _ files: inout SettingFiles) throws(LogError)
        -> KeyStore?
    {
        guard let location = take(name) else { return nil }
        guard let store = KeyStore(try files.read(location, of: name)) else {
            throw .badProperty(name, reason: KeyStore.adviceForJKS(location))
        }
        return store
    }
}
