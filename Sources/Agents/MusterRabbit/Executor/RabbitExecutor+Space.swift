import MusterAgent
import MusterModel
import Synchronization

extension RabbitExecutor {
    /// The last measured sizes of the queues.
    struct Sizes {
        var all: [ReplicaSize] = []
        var due = Duration.zero
    }

    /// The time between two measurements. Each lists the files of all queues.
    private static let measuring = Duration.seconds(30)

    /// Adds the space of the disk and the sizes of the queues. The broker measures them beside its
    /// observations, which must not be late.
    func addSpace(to seen: inout NodeObservation) {
        let now = Self.now
        let (known, isDue) = sizes.withLock { sizes in
            defer { if now >= sizes.due { sizes.due = now + Self.measuring } }
            return (sizes.all, now >= sizes.due)
        }
        (seen.space, seen.sizes) = (DiskSpace(of: folder.path), known)
        guard isDue else { return }
        Task {
            // The earlier sizes stay. If the broker does not answer, the next observation says so.
            if let new = try? await client.sizes() { sizes.withLock { $0.all = new } }
        }
    }
}
