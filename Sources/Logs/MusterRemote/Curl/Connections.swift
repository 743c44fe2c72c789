import CLibcurl
import MusterCurl
import MusterRuntime
import Synchronization

/// Runs the requests of one client on one thread, and keeps their connections open.
final class Connections: Sendable {
    private let state = Mutex(State())
    private let bell = WakePipe()
    private let ended = Latch()

    private struct State {
        var count: UInt64 = 0
        var orders: [Transfer.Order] = []
        var cancelled: [UInt64] = []
        var isClosed = false
        var certificateLeft: Int?
    }

    /// For how many seconds the certificate of the last answer was still valid; nil before the first.
    var certificateLeft: Int? { state.withLock { $0.certificateLeft } }

    private static let abandoned = Transfer.Outcome.failed("the request was ended", wasSent: true)

    init(_ credential: Credential) {
        BlockingThread.start { [self] in
            run(credential)
            ended.open()
        }
    }

    /// Posts a document. Cancelling the task ends the request.
    func post(_ json: String, to server: String, _ path: String, limit: Duration) async
        -> Transfer.Outcome
    {
        let id = state.withLock { state in
            state.count += 1
            return state.count
        }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { waiting in
                let order = Transfer.Order(
                    id: id, server: server, path: path, json: json, limit: limit
                ) { waiting.resume(returning: $0) }
                let isTaken = state.withLock { state in
                    if state.isClosed || Task.isCancelled { return false }
                    state.orders.append(order)
                    return true
                }
                if isTaken { bell.ring() } else { order.completion(Self.abandoned) }
            }
        } onCancel: {
            state.withLock { $0.cancelled.append(id) }
            bell.ring()
        }
    }

    /// Ends all requests and connections.
    func close() async {
        state.withLock { $0.isClosed = true }
        bell.ring()
        await ended.wait()
    }

    private func run(_ first: Credential) {
        let running = Running()
        var credential = first
        while true {
            let news = state.withLock { state in
                defer { (state.orders, state.cancelled) = ([], []) }
                return state
            }
            for order in news.orders { running.begin(order, credential) }
            running.end(with: Self.abandoned) { news.isClosed || news.cancelled.contains($0.id) }
            if news.isClosed { return }
            running.proceed(until: bell) { transfer, code in
                if code == CURLE_SSL_PINNEDPUBKEYNOTMATCH || transfer.isUnknownToServer {
                    credential.readAgain()
                }
                if let left = transfer.curl.certificateLeft {
                    state.withLock { $0.certificateLeft = left }
                }
            }
        }
    }
}

/// The requests in progress. Owner of libcurl's handle and its connections: this object.
private final class Running {
    private let handle = curl_multi_init()
    private var transfers: [Transfer] = []

    deinit { curl_multi_cleanup(handle) }

    func begin(_ order: Transfer.Order, _ credential: Credential) {
        guard let transfer = Transfer(order, credential),
            curl_multi_add_handle(handle, transfer.curl.raw) == CURLM_OK
        else { return order.completion(.failed("libcurl cannot be used", wasSent: false)) }
        transfers.append(transfer)
    }

    func end(with outcome: Transfer.Outcome, where isMeant: (Transfer.Order) -> Bool) {
        for transfer in transfers where isMeant(transfer.order) {
            curl_multi_remove_handle(handle, transfer.curl.raw)
            transfer.order.completion(outcome)
        }
        transfers.removeAll { isMeant($0.order) }
    }

    /// Sends and receives what it can, and then waits for a connection or the bell.
    ///
    /// - Parameter willEnd: gets each request that libcurl has ended, before its completion is called.
    func proceed(until bell: WakePipe, willEnd: (Transfer, CURLcode) -> Void) {
        var count: Int32 = 0
        curl_multi_perform(handle, &count)
        while let message = curl_multi_info_read(handle, &count)?.pointee {
            guard let done = transfers.first(where: { $0.curl.raw == message.easy_handle }) else {
                continue
            }
            willEnd(done, message.data.result)
            end(with: done.outcome(message.data.result)) { $0.id == done.order.id }
            // A reader that waits at a silent server would miss its commands for much longer.
            if message.data.result == CURLE_OPERATION_TIMEDOUT {
                end(with: .failed("the time limit has passed", wasSent: true)) {
                    $0.server == done.order.server && $0.limit > done.order.limit
                }
            }
        }
        var pipe = curl_waitfd(fd: bell.readEnd, events: Int16(CURL_WAIT_POLLIN), revents: 0)
        curl_multi_wait(handle, &pipe, 1, 60_000, nil)
        if pipe.revents != 0 { bell.wait(atMost: .zero) }
    }
}
