package import Dispatch
package import MusterModel

/// A service that is observed from outside: its node and its URL.
package struct Probe: Hashable, Sendable {
    package var node: NodeID
    /// `tcp://HOST:PORT`, or `http://…`, `https://…`.
    package var url: String

    package let place: HTTPPlace

    /// - Throws: what is wrong with the URL, as a part of a sentence.
    package init(node: NodeID, url: String) throws(LocalProblem) {
        guard let place = HTTPPlace(url) else {
            throw LocalProblem("needs tcp://HOST:PORT or an http URL, not \(url)")
        }
        self.node = node
        self.url = url
        self.place = place
    }

    /// Checks the service once.
    ///
    /// - Parameter queue: as for `HTTPExchange.run(on:)`; nil: a new thread.
    /// - Returns: why the check failed; nil if the service answers. For HTTP this means a status
    ///   below 400.
    package func look(
        limit: Duration, security: TLSFiles = TLSFiles(), on queue: DispatchQueue? = nil
    ) async -> String? {
        do throws(HTTPExchange.Failure) {
            let exchange = HTTPExchange(place: place, limit: limit, security: security)
            let answer =
                if let queue { try await exchange.run(on: queue) } else { try await exchange.run() }
            return answer.status < 400 ? nil : "it answers with the status \(answer.status)"
        } catch {
            return error.description
        }
    }
}
