import Dispatch
import MusterAgent
import MusterMember
import MusterRuntime
import MusterViews

/// A folder and a copy command, as the service of a `LocalNode`.
struct FolderService: ClusterService {
    let folder: ProgramFolder
    /// Nil if the user has named none.
    let command: String?
    /// How long a copy may go without writing anything.
    let stallLimit: Duration
    let children: Children
    let logger: Logger
    /// Returns when the program does not run, or throws if the task is cancelled.
    let stopProgram: @Sendable () async throws -> Void

    /// A new thread for each look would double the work of an idle wrapper.
    private static let looks = DispatchQueue(label: "muster.data")

    var hasData: Bool {
        get async throws { try await Self.looks.answer { try folder.hasData() } }
    }

    func fetch(from source: CopySource) async throws {
        guard let command else { throw CommandRefusal("`muster run` has no --copy") }
        guard let address = HostPort(plain: source.address) else {
            throw CommandRefusal("the address of \(source.node) is no plain HOST:PORT")
        }
        logger.notice("a copy from \(source.node) at \(source.address) begins")
        try await discardingAfterError {
            try await BlockingThread.run { try folder.makeEmptyIncoming() }
            let variables = [
                "MUSTER_SOURCE_HOST": address.host, "MUSTER_SOURCE_PORT": String(address.port),
                "MUSTER_COPY_TO": folder.incoming,
            ]
            try await follow(children.startWork(command, with: variables), source)
            try await BlockingThread.run {
                // A mistake in the command must not make an empty node a source.
                if try LocalFile.names(in: folder.incoming).isEmpty {
                    throw CommandRefusal("the copy command has put nothing into $MUSTER_COPY_TO")
                }
                try LocalFile.keepTree(folder.incoming)
            }
        }
    }

    func copy(from source: CopySource) async throws {
        try await discardingAfterError {
            try await stopProgram()
            if let aside = try await BlockingThread.run({ try folder.moveDataAside() }) {
                logger.warning("the files that were in \(folder.path) are now in \(aside)")
            }
            try await BlockingThread.run { try folder.takeIncoming() }
        }
        logger.notice("the copy is complete")
    }

    func membersChanged(to membership: MusterMember.Membership) {}

    /// The program of a removed node runs on, without traffic.
    func stop() {}

    /// Waits for the copy command, and reports its progress.
    private func follow(_ child: Children.Child, _ source: CopySource) async throws {
        var (size, grewAt) = (UInt64(0), ContinuousClock.now)
        while !Task.isCancelled, .now - grewAt < stallLimit {
            if let end = await child.waitForEnd(until: .now + min(stallLimit / 4, .seconds(5))) {
                if end.code == 0 { return }
                throw CommandRefusal("the copy command \(end)")
            }
            if Task.isCancelled { break }
            let new = await BlockingThread.run { LocalFile.size(ofTree: folder.incoming) }
            if new != size { (size, grewAt) = (new, .now) }
            source.report(bytes: size)
        }
        await child.killAndWait()
        try Task.checkCancellation()
        throw CommandRefusal(
            "the copy command has written nothing for \(Messages.length(stallLimit)) (--copy-stall)"
        )
    }

    /// Half a copy may have filled the disk.
    private func discardingAfterError(_ work: () async throws -> Void) async throws {
        do {
            try await work()
        } catch {
            // The next copy tries that again, and reports the error.
            try? await BlockingThread.run { try folder.discardIncoming() }
            throw error
        }
    }
}
