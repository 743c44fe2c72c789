import MusterAPI
import MusterAgent
import MusterCommandLine
import MusterHTTP
import MusterLog
import MusterModel
import MusterRuntime

/// The service of the demonstrations: a web server with one file of data. It knows nothing of Muster.
///
/// `GET /catalog` is the file, and `GET /` is its hash. So a client sees whether all servers have the same data.
enum SampleService {
    private static let fileName = "catalog"
    private static let itemCount = 50_000

    /// Listens. If the folder has no data, it gets a new catalog with random items.
    static func server(at address: MusterHTTP.ListenAddress, folder: String) throws -> HTTPServer {
        let path = "\(folder)/\(fileName)"
        if !LocalFile.exists(path) {
            let items = (0..<itemCount).map { "\($0) \(UInt64.random(in: 0 ... .max))\n" }
            try LocalFile.replaceAlone(path, with: Array(items.joined().utf8))
        }
        let catalog = try LocalFile.content(of: path, max: 16 << 20)
        let whole = HTTPResponse(200, .whole(HTTPBody(catalog)))
        let hash = HTTPResponse(200, "text/plain", "\(SHA256.hash(of: catalog))\n")
        return try HTTPServer.start(HTTPSettings(address: address)) { request in
            switch request.path {
            case []: .prompt(hash)
            case [fileName]: .prompt(whole)
            default: .prompt(.problem(404, "there are only / and /\(fileName)"))
            }
        }
    }

    /// Copies the data of a server into a folder.
    static func copy(from address: String, to folder: String) async throws {
        let catalog = try await get(fileName, from: address, limit: .seconds(60))
        try LocalFile.replaceAlone("\(folder)/\(fileName)", with: catalog)
    }

    /// The hash of a server's data.
    static func hash(at address: String) async throws(CommandError) -> [UInt8] {
        try await get("", from: address, limit: .seconds(5))
    }

    private static func get(_ path: String, from address: String, limit: Duration)
        async throws(CommandError) -> [UInt8]
    {
        guard let place = HTTPPlace("http://\(address)/\(path)") else {
            throw .usage("\"\(address)\" is no HOST:PORT")
        }
        let answer: HTTPExchange.Answer
        do {
            answer = try await HTTPExchange(place: place, limit: limit).run()
        } catch {
            throw CommandError(.failed, "\(address): \(error.description)")
        }
        guard answer.status == 200 else {
            throw CommandError(.failed, "\(address) answers with the status \(answer.status)")
        }
        return answer.body
    }
}
