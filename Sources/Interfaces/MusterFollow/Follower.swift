package import MusterMember
package import MusterRuntime
import MusterValues

/// Reads a list, and hands on its newest state at the pace of `ChangePace`. One delivery runs at a time, and
/// a failed one is repeated after a growing pause.
package struct Follower: Sendable {
    private let lists: EndpointLists
    private let say: @Sendable (EscapedText) -> Void

    package init(_ lists: EndpointLists, say: @escaping @Sendable (EscapedText) -> Void) {
        self.lists = lists
        self.say = say
    }

    /// Works until the task is cancelled.
    package func run(_ deliver: (Endpoints) async throws -> Delivery.Outcome) async throws {
        let (mailbox, start) = (Mailbox<Result<Change, any Error>>(), ContinuousClock.now)
        let reading = Task {
            do {
                for try await list in lists { mailbox.send(.success((list, .now - start))) }
            } catch {
                mailbox.send(.failure(error))
            }
        }
        defer { reading.cancel() }
        var (pace, report) = (ChangePace(), Report(say))
        var (newest, retry, failureCount): (Endpoints?, Duration?, UInt32) = (nil, nil, 0)
        while !Task.isCancelled {
            for message in await mailbox.next(until: (pace.due ?? retry).map { start + $0 }) {
                let (list, time) = try message.get()
                newest = list
                pace.noteChange(at: time)
            }
            guard let list = newest, let due = pace.due ?? retry, start + due <= .now else {
                continue
            }
            pace.noteSent()
            let outcome = try await deliver(list)
            if Task.isCancelled { return }
            report.update(list, outcome)
            failureCount = outcome.failure == nil ? 0 : failureCount + 1
            retry = outcome.failure.map { _ in
                .now - start
                    + .backoff(afterFailures: failureCount, from: .seconds(1), to: .seconds(30))
            }
        }
    }

    private typealias Change = (list: Endpoints, at: Duration)

    /// What the user is told about the list and its delivery.
    package struct Report {
        private var ofSilence: Notices
        private var ofList: Notices
        private var ofFailure: Notices

        package init(_ say: @escaping @Sendable (EscapedText) -> Void) {
            (ofSilence, ofList, ofFailure) = (Notices(say), Notices(say), Notices(say))
        }

        /// Says what is new after a delivery.
        package mutating func update(_ list: Endpoints, _ outcome: Delivery.Outcome) {
            let silence: EscapedText =
                "most members are silent, so the silent ones stay in the list"
            ofSilence.update(
                list.keepsSilentMembers ? [silence] : [], end: "silent members are left out again")
            let unknown: EscapedText = "the log has no node of \(list.cluster) yet"
            ofList.update((list.isKnown ? [] : [unknown]) + outcome.conditions)
            ofFailure.update(
                outcome.failure.map { [$0] } ?? [], end: "version \(list.version) is delivered")
        }
    }
}
