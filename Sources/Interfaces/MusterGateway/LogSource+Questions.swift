package import MusterHTTP
import MusterLog
import MusterModel
package import MusterRemote
import MusterWire
import Synchronization

// The server's side of `RemoteLog`.

extension LogSource {
    /// Takes the cost of a request from the client's `Allowance`.
    package typealias Charge = @Sendable (Int) throws(HTTPResponse) -> Void

    /// Answers a `LogQuestion`.
    package func reply(
        to operation: LogQuestion.Operation, _ rights: any Rights, charge: @escaping Charge
    ) -> HTTPServer.Reply {
        if operation == .append {
            return .direct { [self] request, respond in
                do throws(HTTPResponse) {
                    append(try Self.question(in: request, charge), rights, respond)
                } catch {
                    respond(error)
                }
            }
        }
        return .later { [self] request in
            do throws(HTTPResponse) {
                let question = try Self.question(in: request, charge)
                try Self.check(operation, question, rights)
                return await response(to: operation, question, rights, charge)
            } catch {
                return error
            }
        }
    }

    /// A new parser costs more than a small question.
    private static let parser = Mutex(JSONReader())

    private static func question(in request: HTTPRequest, _ charge: Charge) throws(HTTPResponse)
        -> LogQuestion
    {
        try charge(Allowance.cost(ofBytes: request.body.count))
        let question: LogQuestion
        do {
            question = try parser.withLock {
                try $0.read(request.body, .input, LogQuestion.init(reading:))
            }
        } catch {
            throw .problem(400, "\(error)")
        }
        guard question.records.count <= LogQuestion.recordsMax else { throw .tooManyEvents }
        try charge(question.records.count)
        return question
    }

    private func append(
        _ question: LogQuestion, _ rights: any Rights, _ respond: @escaping HTTPServer.Responder
    ) {
        let inputs = InputReader()
        var records: [NewRecord] = []
        // A bad record fails alone.
        let rejections = question.records.map { record -> Rejection? in
            do throws(Rejection) {
                records.append(try rights.vetted(record, facts, inputs))
                return nil
            } catch {
                return error
            }
        }
        append(records) { [self] results in
            var (answer, rest) = (LogAnswer.zero, results[...])
            answer.receipts = rejections.map {
                $0.map(LogAnswer.Receipt.init(rejecting:)) ?? LogAnswer.Receipt(rest.removeFirst())
            }
            respond(response(answer))
        }
    }

    private static func check(
        _ operation: LogQuestion.Operation, _ question: LogQuestion, _ rights: any Rights
    ) throws(HTTPResponse) {
        let places = question.positions.map(\.partition)
        let isOfAll = operation == .topics || operation == .report
        for topic in isOfAll ? Topic.allCases : places.map(\.topic) where !rights.mayRead(topic) {
            // The end of this topic shows every client whether a manager runs.
            if operation == .range, topic == .snapshots { continue }
            throw .problem(403, "the \(rights.owner) may not read the topic \(topic.name)")
        }
        guard isOfAll || operation == .facts || !places.isEmpty && Set(places).count == places.count
        else { throw .problem(400, "the request needs positions, one for each partition") }
    }

    private func response(
        to operation: LogQuestion.Operation, _ question: LogQuestion, _ rights: any Rights,
        _ charge: @escaping Charge
    ) async -> HTTPResponse {
        do {
            return response(try await answer(operation, question, rights, charge))
        } catch {
            var answer = LogAnswer.zero
            answer.failure = LogFailure(forClient(error))
            return response(answer)
        }
    }

    private func answer(
        _ operation: LogQuestion.Operation, _ question: LogQuestion, _ rights: any Rights,
        _ charge: @escaping Charge
    ) async throws(LogError) -> LogAnswer {
        if let known = question.generation, known != facts.generation {
            throw .replaced(log: log.url)
        }
        for place in question.positions.map(\.partition) where !facts.has(place) {
            throw .topicMissing(log: log.url, place)
        }
        let position = question.positions.first ?? .zero
        let (place, since) = (position.partition, max(.zero, question.since))
        var answer = LogAnswer.zero
        switch operation {
        case .facts, .append:
            (answer.facts, answer.owner) = (facts, rights.owner)
            answer.isFull = try await log.isFull()
        case .topics: answer.topics = try await log.describeTopics()
        case .report: answer.report = try await log.inspect()
        case .range: answer.range = OffsetRange(try await log.range(of: place))
        case .offset: answer.offset = try await log.offset(of: place, since: since)
        case .held:
            answer.range = try await log.heldBack(place, since: since).map { OffsetRange($0) }
        case .record:
            // No backend gets an offset that its own numbers cannot hold.
            guard try await log.range(of: place).contains(position.offset) else { break }
            answer.record = try await log.readOne(position).flatMap { rights.sees($0) ? $0 : nil }
        case .fetch:
            var fetch = Fetch(question, from: self, rights, charge)
            answer = try await fetch.answer()
        }
        // These answers need no word from the log, so they would hide that it is silent.
        if operation == .facts || operation == .fetch && answer.batches.isEmpty,
            let error = silence.withLock({ $0 })
        {
            throw error
        }
        return answer
    }

    private func response(_ answer: consuming LogAnswer) -> HTTPResponse {
        answer.generation = facts.generation
        return HTTPResponse(200, json: answer.json())
    }
}

extension HTTPResponse {
    static let tooManyEvents = problem(413, "a request may have \(LogQuestion.recordsMax) events")
}
