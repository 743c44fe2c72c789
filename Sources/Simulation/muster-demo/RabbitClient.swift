import MusterAgent
import MusterModel
import MusterViews
import MusterWire

/// A client for the management API of the demonstration's brokers. Every call has a time limit.
struct RabbitClient: Sendable {
    /// Why a call failed. Its effect is unknown.
    struct Problem: Error, CustomStringConvertible { let description: String }

    let limit: Duration

    /// The user of a new broker, who may connect only from the same machine.
    private static let login = "Authorization: Basic " + Base64.text(of: Array("guest:guest".utf8))

    /// Publishes a message.
    ///
    /// - Returns: whether it was confirmed. The broker answers when a majority of the queue's
    ///   replicas has stored it.
    func publish(_ text: String, to queue: String, at url: String) async throws(Problem) -> Bool {
        let answer = try await post(url, "exchanges/%2F/amq.default/publish") { writer in
            writer.name("properties")
            writer.object { _ in }
            writer.member("routing_key", queue)
            writer.member("payload", text)
            writer.member("payload_encoding", "string")
        }
        return try Self.read(answer) { root throws(JSONReadError) in
            var object = try root.object()
            return try object.required("routed").bool()
        }
    }

    /// Declares quorum queues with three replicas.
    ///
    /// - Parameter expiry: after which time without use the broker deletes them; nil: never.
    func declare(
        _ queues: [String], expiry: Duration? = nil, at url: String
    ) async throws(Problem) {
        _ = try await post(url, "definitions") { writer in
            writer.name("queues")
            writer.array(of: queues) { writer, queue in
                writer.object { writer in
                    writer.member("name", queue)
                    writer.member("vhost", "/")
                    writer.member("durable", true)
                    writer.member("auto_delete", false)
                    writer.name("arguments")
                    writer.object { writer in
                        writer.member("x-queue-type", "quorum")
                        writer.name("x-quorum-initial-group-size")
                        writer.number(RabbitStory.replicas)
                        // Reading returns the messages to the queue, which counts as a delivery.
                        writer.name("x-delivery-limit")
                        writer.number(1_000_000)
                        guard let expiry else { return }
                        writer.name("x-expires")
                        writer.number(expiry.milliseconds)
                    }
                }
            }
        }
    }

    /// The texts of a queue's messages. They stay in the queue.
    func messages(of queue: String, at url: String) async throws(Problem) -> [String] {
        let answer = try await post(url, "queues/%2F/\(queue)/get") { writer in
            writer.name("count")
            writer.number(1_000_000)
            writer.member("ackmode", "ack_requeue_true")
            writer.member("encoding", "auto")
        }
        return try Self.read(answer) { root throws(JSONReadError) in
            var texts: [String] = []
            for message in try root.array() {
                var object = try message.object()
                texts.append(try object.required("payload").string())
            }
            return texts
        }
    }

    private func post(
        _ url: String, _ path: String, _ write: (inout JSONWriter) -> Void
    ) async throws(Problem) -> [UInt8] {
        guard let place = HTTPPlace("\(url)/api/\(path)") else {
            throw Problem(description: "\(url) is no URL")
        }
        let body = JSONWriter.document { $0.object(write) }
        let exchange = HTTPExchange(
            place: place, headers: [Self.login, "Content-Type: application/json"],
            body: String(decoding: body, as: UTF8.self), limit: limit)
        let answer: HTTPExchange.Answer
        do throws(HTTPExchange.Failure) {
            answer = try await exchange.run()
        } catch {
            throw Problem(description: "\(url): \(error)")
        }
        guard (200..<300).contains(answer.status) else {
            let text = String(decoding: answer.body.prefix(300), as: UTF8.self)
            throw Problem(description: "\(url)/api/\(path) answers \(answer.status): \(text)")
        }
        return answer.body
    }

    private static func read<Value>(
        _ answer: [UInt8], _ body: (JSONValue) throws(JSONReadError) -> Value
    ) throws(Problem) -> Value {
        do throws(JSONReadError) {
            return try JSONReader().read(answer, .input, body)
        } catch {
            throw Problem(description: "the answer of the broker cannot be read: \(error)")
        }
    }
}
