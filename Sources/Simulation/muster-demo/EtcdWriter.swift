import MusterAgent
import MusterEtcd
import MusterViews

/// Writes keys to etcd.
final class EtcdWriter: DemoWriter {
    private let clients: @Sendable () -> [String]
    private let client = EtcdClient(limit: .seconds(1))
    let writes = DemoWrites()

    private static let prefix = "written/"
    /// The first key after all keys with the prefix.
    private static let end = "written0"

    /// - Parameter clients: the current client URLs.
    init(_ clients: @escaping @Sendable () -> [String]) { self.clients = clients }

    func run() async {
        var (number, place) = (0, 0)
        while !Task.isCancelled {
            number += 1
            let urls = clients()
            if !urls.isEmpty {
                do throws(EtcdClient.Problem) {
                    try await client.put(
                        urls[place % urls.count], key: Self.key(number),
                        value: Self.value(number))
                    writes.add(number)
                } catch {
                    // The outcome is unknown. The next write uses another server.
                    place += 1
                }
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .milliseconds(30))
        }
    }

    private static func key(_ number: Int) -> String { "\(prefix)\(number)" }

    private static func value(_ number: Int) -> String { "value \(number)" }

    func check() async throws -> (count: Int, missing: [String]) {
        // Writes during the search are checked next time.
        let numbers = writes.numbers
        let patient = EtcdClient(limit: .seconds(10))
        var last = EtcdClient.Problem.unreachable("there is no etcd")
        for url in clients() {
            do throws(EtcdClient.Problem) {
                let pairs = try await patient.range(url, from: Self.prefix, upTo: Self.end)
                let found = Dictionary(pairs) { first, _ in first }
                let missing = numbers.filter { found[Self.key($0)] != Self.value($0) }
                return (numbers.count, missing.sorted().map(Self.key))
            } catch {
                last = error
            }
        }
        throw last
    }
}
