internal import MusterModel

/// A resource that a broker has used up. RabbitMQ then blocks the publishers on all brokers.
struct ResourceAlarm: Hashable, Sendable {
    /// RabbitMQ's word for it: `disk` or `memory`.
    private let resource: String
    /// The free space of the disk, or the used memory; nil if RabbitMQ does not tell.
    private let measuredBytes: UInt64?
    private let limitBytes: UInt64?

    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(3)
        resource = try fields[0].string()
        measuredBytes = fields[1].isUndefined ? nil : try fields[1].count()
        limitBytes = fields[2].isUndefined ? nil : try fields[2].count()
    }

    func problem(of broker: NodeID) -> NodeProblem {
        var problem = description(of: broker)
        problem.blocksWrites = problem.code == .alarm
        return problem
    }

    private var measurements: [ProblemMeasurement] {
        [("measuredBytes", measuredBytes), ("limitBytes", limitBytes)].compactMap { name, bytes in
            bytes.map { ProblemMeasurement(name, $0) }
        }
    }

    private func description(of broker: NodeID) -> NodeProblem {
        let effect = "RabbitMQ's \(resource) alarm blocks publishers on all brokers"
        let (measured, limit) = (Self.figure(measuredBytes), Self.figure(limitBytes))
        let control = broker.rabbitmqctl
        return switch resource {
        case "disk":
            NodeProblem(
                .noSpace, kind: "resourceAlarm", about: [resource], measured: measurements,
                "\(effect): free disk space\(measured) is below disk_free_limit\(limit)",
                advice:
                    "free some space on its disk, or enlarge the disk; if the limit is too high, "
                    + "lower it with `\(control) set_disk_free_limit SIZE` and in rabbitmq.conf")
        case "memory":
            NodeProblem(
                .alarm, kind: "resourceAlarm", about: [resource], measured: measurements,
                "\(effect): memory use\(measured) is above vm_memory_high_watermark\(limit)",
                advice:
                    "let consumers empty the longest queues; if its machine has memory to spare, "
                    + "raise the limit with `\(control) set_vm_memory_high_watermark FRACTION` and in rabbitmq.conf"
            )
        default:
            NodeProblem(
                .alarm, kind: "resourceAlarm", about: [resource], effect,
                advice: "look for the cause in the broker's log")
        }
    }

    /// The unit is always RabbitMQ's MB, because a text with another unit would count as a new problem.
    private static func figure(_ bytes: UInt64?) -> String {
        bytes.map { " (\($0 / 1_000_000) MB)" } ?? ""
    }
}
