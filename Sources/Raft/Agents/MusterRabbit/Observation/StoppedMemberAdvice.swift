internal import MusterModel
internal import MusterWire

/// How to bring back a member of a quorum queue that has stopped on a running broker.
///
/// No step needs a permit: the member does not vote, and RabbitMQ drops it only if the others are a
/// majority. A restart of the broker would need one, and another queue may forbid that for a long time.
struct StoppedMemberAdvice {
    let broker: NodeID
    let queue: QueueName
    /// Whether the folder of a member on this broker is gone, so that no start can succeed.
    let lacksFiles: Bool
    /// Whether Muster can add a member. It cannot while the queue relies on a partly failed broker.
    let canMusterAddMember: Bool

    var text: String {
        let addition =
            canMusterAddMember
            ? "Muster adds a new one"
            : "repeat that with add_member, because another broker has failed"
        let replacement = "drop it with `\(dropCommand)`, and \(addition)"
        return lacksFiles
            ? "the member's files are missing, and a restart does not help: \(replacement)"
            : "start the member with `\(startCommand)`. If it stays down, its files are damaged: \(replacement)"
    }

    private var dropCommand: String {
        let words = ["delete_member", "--vhost", queue.host, queue.queue, broker.text]
        return ([broker.command("rabbitmq-queues")] + words.map(ShellWords.quoted))
            .joined(separator: " ")
    }

    private var startCommand: String {
        "\(broker.rabbitmqctl) eval '[ra:restart_server(quorum_queues, "
            + "{element(1, amqqueue:get_pid(Q)), node()}) || Q <- rabbit_amqqueue:list_local_quorum_queues()].'"
    }
}
