import Glibc
import MusterKafka
package import MusterLog
import MusterRemote
import MusterRuntime
import MusterSQLite
import MusterValues

/// Opens a log of any backend by its URL.
package enum LogChoice {
    /// The purpose for which a log is opened.
    package enum Access: Sendable {
        /// Everything that a manager does. A missing log is created, without topics.
        case write
        /// Appending and reading. A missing log is an error, so that a typing error creates none.
        case publish
        /// Only reading. A missing log is an error. Nothing is created or changed.
        case read
    }

    /// Opens a log. The caller must close it.
    ///
    /// - Parameters:
    ///   - url: `sqlite:` and a path, `kafka://` with brokers and the prefix of the topics,
    ///     `https://` with servers, or `memory:` for a new and empty log. `sqlite:` may be omitted if
    ///     the path contains a slash or is the name of an existing file.
    ///   - kafka: the settings for a log on Kafka; nil: those of the environment
    ///     variables `MUSTER_KAFKA_…`.
    ///   - credential: the file for a log over HTTPS; nil: that of `MUSTER_CREDENTIAL`.
    /// - Throws: `badURL`, `badProperty`, or an error of the backend: `missing`, `notALog`,
    ///   `permission`, …
    package static func open(
        _ url: String, for access: Access, kafka: KafkaClientChoice? = nil,
        credential: String? = nil
    ) async throws(LogError) -> any EventLog {
        if isPath(url) {
            return try await open("sqlite:" + url, for: access)
        }
        let backend = url.prefix { $0 != ":" }
        let rest = url.dropFirst(backend.count + 1)
        guard backend.count < url.count else {
            throw .badURL(url, reason: "it does not say which kind of log; \(advice)")
        }
        switch backend {
        case "sqlite":
            if access == .publish { try await open(url, for: .read).close() }
            var options = SQLiteLog.Options()
            options.isReadOnly = access == .read
            return try await SQLiteLog.open(path: try path(String(rest), of: url), options: options)
        case "memory":
            guard let log = MemoryLogs.open(url) else {
                throw .badURL(url, reason: "nothing may follow \"memory:\"; \(advice)")
            }
            return log
        case "kafka":
            let log = try await KafkaLog.open(url, as: kafka, mustExist: access != .write)
            if access == .publish { log.prepareForAppends() }
            return log
        case "https":
            if access == .write { throw RemoteLog.indirect(url) }
            return try RemoteLog(url) { () throws(LogError) in
                try Credential(file: credential, for: url)
            }
        default:
            throw .badURL(url, reason: "there is no kind of log \"\(backend)\"; \(advice)")
        }
    }

    /// The name and the version of the librdkafka in use.
    package static var kafkaLibrary: String { KafkaLibrary.name }

    /// The path of a SQLite log; nil for the URL of another kind.
    package static func file(of url: String) throws(LogError) -> String? {
        guard isPath(url) || url.hasPrefix("sqlite:") else { return nil }
        return try path(String(url.trimmingPrefix("sqlite:")), of: url)
    }

    private static func isPath(_ url: String) -> Bool {
        let start = url.prefix { $0 != ":" }
        return start.contains("/") || (start.count == url.count && Glibc.access(url, F_OK) == 0)
    }

    private static let advice =
        "give sqlite:PATH or kafka://HOST:PORT[,HOST:PORT]/PREFIX or memory: or https://HOST:PORT"

    private static func path(_ path: String, of url: String) throws(LogError) -> String {
        if path.isEmpty {
            throw .badURL(url, reason: "the path is empty; an example is sqlite:muster.db")
        }
        if path.utf8.contains(0) {
            throw .badURL(url, reason: "the path contains a NUL character")
        }
        if path.hasPrefix(":") {
            throw .badURL(url, reason: "a path may not begin with a colon; \(advice)")
        }
        if path.hasPrefix("//") && !path.hasPrefix("///") {
            throw .badURL(
                url,
                reason: "a SQLite log has no host; give sqlite:\(path.drop { $0 == "/" }) for a "
                    + "relative path, or sqlite:\(path.dropFirst()) for an absolute one")
        }
        return path
    }
}
