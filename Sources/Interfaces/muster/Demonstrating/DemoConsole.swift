import MusterAPI
import MusterCommandLine
import MusterHTTP
import MusterLog
import MusterRuntime
import Synchronization

/// The console of a demonstration. Its address contains a token, so that the user can try changes.
struct DemoConsole {
    let url: String
    private let call: Invocation
    private let router: ServeRouter
    private let tokens: TokenFile
    private let server: HTTPServer
    private let setHandler: @Sendable (@escaping HTTPServer.Handler) -> Void

    /// Starts to listen. If the default port is in use, another port is chosen. A port that the
    /// user gave must be free.
    init(_ call: Invocation) throws {
        guard var settings = try ListenOptions.settings(call) else {
            preconditionFailure("--listen has a default")
        }
        self.call = call
        router = try ListenOptions.router(call, .console(Table.api, allowsRequests: true))
        var random = SystemRandomNumberGenerator()
        let token = (0..<4).map { _ in String(random.next() as UInt64, radix: 36) }.joined()
        tokens = TokenFile(token, of: try RequestOptions.user(call))
        let current = Mutex<HTTPServer.Handler> { _ in
            .prompt(.problem(503, "the demonstration has not begun yet"))
        }
        setHandler = { handler in current.withLock { $0 = handler } }
        let handler: HTTPServer.Handler = { request in current.withLock { $0 }(request) }
        var usual: HTTPServer?
        if case .builtIn = call.configuration["listen"].origin {
            // The port is probably in use. Any other error occurs again below and is reported
            // there.
            usual = try? HTTPServer(settings, handler)
            settings.address.port = 0
        }
        server = try usual ?? HTTPServer.start(settings, handler)
        let scheme = settings.security == nil ? "http" : "https"
        url = "\(scheme)://\(server.address)\(router.home)#/?token=\(token)"
    }

    /// Starts to answer requests from the log.
    func services(_ log: any EventLog) -> [Service] {
        let shared = SharedLog(log, takesRequests: true, logger: .silent)
        let console = ConsoleServer(call, router, shared, tokens: tokens)
        setHandler(console.reply)
        return console.services(server)
    }
}
