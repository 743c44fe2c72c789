internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

/// Asks and changes the controllers of a Kafka cluster.
///
/// librdkafka has none of these requests, and Kafka's own tool takes seconds for each.
struct KraftClient: Sendable {
    var security: KafkaSecurity
    /// The time limit for everything on one connection.
    var limit: Duration

    /// Connects to a server and asks it on a thread of its own.
    func ask<Answer: Sendable>(
        _ address: KafkaAddress,
        _ body: @escaping @Sendable (KafkaConnection) throws(KafkaProblem) -> Answer
    ) async throws(KafkaProblem) -> Answer {
        do throws(KafkaProblem) {
            return try await BlockingThread.run { [self] () throws(KafkaProblem) -> Answer in
                try body(try KafkaConnection(to: address, security, limit: limit))
            }
        } catch {
            throw error.at(address)
        }
    }

    /// Sends a change of the voters to their leader.
    func change(
        _ address: KafkaAddress,
        _ body: @escaping @Sendable (KafkaConnection) throws(KafkaProblem) -> Void
    ) async throws(KafkaProblem) {
        do throws(KafkaProblem) {
            try await BlockingThread.run { [self] () throws(KafkaProblem) in
                let connection: KafkaConnection
                do throws(KafkaProblem) {
                    connection = try KafkaConnection(to: address, security, limit: limit)
                } catch {
                    throw error.beforeChange
                }
                try body(connection)
            }
        } catch {
            throw error.at(address)
        }
    }
}
