package import MusterCommandLine
package import MusterHTTP
import MusterRuntime

/// The options of all commands that can serve HTTP.
package enum ListenOptions {
    static let standard = "127.0.0.1:6878"

    /// The options of a manager or an agent. A configuration file cannot set the address, because
    /// processes that share the file would all use the same port.
    package static let monitoring =
        [
            CommandOption(
                "listen", value: "HOST:PORT", .text,
                "the address for health checks and metrics over HTTP; default: none")
        ] + further

    /// The option for the address of the console.
    package static func console(isSetting: Bool) -> CommandOption {
        CommandOption(
            "listen", value: "HOST:PORT", .text, "the address of the web console",
            default: standard,
            isSetting: isSetting)
    }

    package static let further: [CommandOption] = [
        CommandOption(
            "listen-name", value: "NAME", .text,
            "a host name that clients may use; IP addresses are always accepted", repeats: true),
        CommandOption(
            "listen-certificate", value: "FILE", .file,
            "the certificate of the HTTP server (PEM); enables HTTPS"),
        CommandOption(
            "listen-key", value: "FILE", .file,
            "the private key of the HTTP server; default: in the certificate file"),
        CommandOption(
            "listen-authority", value: "FILE", .file,
            "the authorities for client certificates; clients must have a certificate"),
        CommandOption(
            "listen-proxy", value: "ADDRESS[/BITS]", .text,
            "a proxy whose header X-Forwarded-Host names the host that clients use", repeats: true),
        CommandOption(
            "listen-path", value: "PATH", .text,
            "the prefix of all URL paths, for a proxy that does not remove it"),
        CommandOption(
            "listen-idle", value: "TIME", .duration,
            "how long an idle connection stays open; make it longer than a load balancer keeps it",
            default: "75s"),
    ].map(\.asSetting)

    /// Returns the settings of the server; nil if no address was given.
    ///
    /// - Parameters:
    ///   - option: the one with the address.
    ///   - own: makes the certificate and the key if the options name none.
    package static func settings(
        _ call: Invocation, option: String = "listen",
        own: (@Sendable (ListenAddress) throws -> HTTPSettings.Security)? = nil
    ) throws -> HTTPSettings? {
        guard let text = call.text(option) else { return nil }
        guard let address = ListenAddress(text) else {
            throw CommandError.usage(
                "--\(option) needs HOST:PORT, not \"\(text)\"",
                advice: "use for example \(standard), or 0.0.0.0:6878 for all networks")
        }
        var settings = HTTPSettings(address: address)
        settings.idleTime = call.duration("listen-idle") ?? settings.idleTime
        guard (.seconds(1) ... .seconds(86_400)).contains(settings.idleTime) else {
            throw CommandError.usage("--listen-idle needs a time between 1s and 24h")
        }
        let read = { @Sendable in
            try security(call, call.text("listen-certificate") == nil ? try own?(address) : nil)
        }
        settings.security = try read()
        if settings.security != nil {
            settings.readSecurity = read
            settings.logger = call.logger
        }
        return settings
    }

    private static func security(_ call: Invocation, _ made: HTTPSettings.Security?) throws
        -> HTTPSettings.Security?
    {
        func read(_ option: String) throws(CommandError) -> [UInt8]? {
            try call.text(option).map(call.context.read)
        }
        guard let certificate = try read("listen-certificate") ?? made?.certificate else {
            if let option = ["listen-key", "listen-authority"].first(where: { call.text($0) != nil }
            ) {
                throw CommandError.usage("--\(option) needs --listen-certificate")
            }
            return nil
        }
        return HTTPSettings.Security(
            certificate: certificate, key: try read("listen-key") ?? made?.key ?? certificate,
            authorities: try read("listen-authority"))
    }

    /// Returns the router that the options describe.
    package static func router(_ call: Invocation, _ scope: ServeRouter.Scope) throws -> ServeRouter
    {
        let path = call.text("listen-path") ?? "/"
        guard let base = HTTPTarget(path), base.query.isEmpty else {
            throw CommandError.usage("--listen-path needs a path such as /muster, not \"\(path)\"")
        }
        let proxies = try call.texts("listen-proxy").map { text in
            guard let range = AddressRange(text) else {
                throw CommandError.usage(
                    "--listen-proxy needs an IP address such as 10.0.0.5 or 10.0.0.0/8, not "
                        + "\"\(text)\"")
            }
            return range
        }
        return ServeRouter(
            scope, base: base.path,
            hosts: HTTPGuard(names: call.texts("listen-name"), proxies: proxies),
            needsCertificate: call.text("listen-authority") != nil)
    }
}
