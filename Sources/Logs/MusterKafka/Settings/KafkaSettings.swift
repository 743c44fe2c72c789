import MusterLog
import MusterRuntime

/// The options of a log with the content of their files at one moment. All clients are made from such a value.
final class KafkaSettings: Sendable {
    let options: KafkaOptions
    /// The user's properties, as librdkafka takes them. Later ones override earlier ones.
    let properties: [(name: String, value: String)]
    /// How long a member of a manager group may send no heartbeats before it counts as failed.
    let sessionTimeout: Duration
    let connections: ConnectionFailures
    private let files: SettingFiles
    /// With the property `debug`, the user has asked for librdkafka's log.
    private let logLevel: LogLevel

    private static let locations: Set = [
        "ssl.ca.location", "ssl.certificate.location", "ssl.key.location", "ssl.keystore.location",
    ]

    /// - Throws: `badProperty` if a file cannot be used.
    init(_ options: KafkaOptions, isRenewal: Bool = false) throws(LogError) {
        var files = SettingFiles()
        var given = options.properties
        if let path = options.file {
            let file = try ClientProperties(path, servers: options.servers, &files)
            if !file.unused.isEmpty, !isRenewal {
                options.logger.warning(
                    "Muster does not use these settings of \(path): \(file.unused.joined(separator: ", "))"
                )
            }
            given = file.values.sorted(by: <).map { ($0.key, $0.value) } + given
        }
        var properties: [(name: String, value: String)] = []
        var sessionTimeout = options.sessionTimeout
        // The file of an overridden property is neither read nor followed.
        let last = Dictionary(given.map { ($0.name, $0.value) }) { $1 }
        let usesTLS = last["security.protocol"]?.uppercased().hasSuffix("SSL") == true
        for (name, value) in given where last[name] == value {
            if let secret = KafkaOptions.secret(inFileOf: name) {
                properties.append((secret, try Self.secret(in: value, name, &files)))
            } else if usesTLS, Self.locations.contains(name), !files.isCopy(value),
                Self.isFile(value)
            {
                properties.append((name, try files.keep(files.read(value, of: name), for: name)))
            } else if usesTLS, name == CipherSuites.property {
                let suites = try CipherSuites(value)
                if let warning = suites.warning, !isRenewal { options.logger.warning(warning) }
                if let list = suites.value { properties.append((name, list)) }
            } else if name == "session.timeout.ms", let milliseconds = Int32(value),
                milliseconds > 0
            {
                sessionTimeout = .milliseconds(milliseconds)
            } else if name != "log_level" {
                // A lower level would hide the causes of failures.
                properties.append((name, value))
            }
        }
        let mechanism = properties.last { $0.name.hasPrefix("sasl.mechanism") }?.value ?? ""
        connections = ConnectionFailures(
            servers: options.servers, usesSCRAM: mechanism.hasPrefix("SCRAM"))
        logLevel =
            properties.contains { $0.name == "debug" } ? max(.notice, options.logger.level) : .debug
        self.options = options
        self.properties = properties
        self.sessionTimeout = sessionTimeout
        self.files = files
    }

    /// The files that these settings were read from.
    var stamps: [FileStamp] { files.stamps }

    /// Takes a line of librdkafka's log.
    ///
    /// - Parameter level: as in syslog. Lines for `debug` have 7.
    func hear(_ line: String, facility: String, level: Int32) {
        if facility == "FAIL", level < 7 { connections.noteFailure(withoutSecrets(line)) }
        options.logger.log(logLevel, "librdkafka: \(facility) \(withoutSecrets(line))")
    }

    /// librdkafka quotes values in errors, and hides only some secrets in its log.
    func withoutSecrets(_ text: String) -> String {
        properties.filter { KafkaOptions.secrets.contains($0.name) && !$0.value.isEmpty }
            .reduce(text) { $0.replacing($1.value, with: "(hidden)") }
    }

    /// Authorities may also be in a folder, or wherever librdkafka finds them.
    private static func isFile(_ location: String) -> Bool {
        !["", "probe"].contains(location) && !FileStamp(location).isFolder
    }

    /// The content of a file, without the line end after its last line.
    private static func secret(in path: String, _ name: String, _ files: inout SettingFiles)
        throws(LogError) -> String
    {
        guard var text = SavedText.string(try files.read(path, of: name)) else {
            throw .badProperty(name, reason: "\(path) has \(SavedText.zeroBytes)")
        }
        if text.hasSuffix("\r\n") || text.hasSuffix("\n") { text.removeLast() }
        if text.isEmpty { throw .badProperty(name, reason: "\(path) is empty") }
        return text
    }
}
