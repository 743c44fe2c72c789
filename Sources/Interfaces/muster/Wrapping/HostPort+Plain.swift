import MusterRuntime

extension HostPort {
    /// Reads `HOST:PORT`; nil if a command could take the host for an option, a path or code.
    init?(plain text: String) {
        self.init(text)
        let isPlain = host.allSatisfy { $0.isLetter || $0.isNumber || ".-_:".contains($0) }
        guard isPlain, !host.hasPrefix("-"), !host.hasPrefix("."), port != 0 else { return nil }
    }
}
