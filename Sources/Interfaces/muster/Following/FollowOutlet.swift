import MusterCommandLine
import MusterFollow
import MusterMember
import MusterRuntime

/// Where `follow` brings a list: to its file and command, or else to standard output.
struct FollowOutlet {
    private let settings: Delivery.Settings
    private let call: Invocation
    private var delivery: Delivery

    init(_ options: FollowOptions, _ call: Invocation) {
        (settings, self.call, delivery) = (options.delivery, call, Delivery(options.delivery))
    }

    mutating func deliver(_ list: Endpoints) async throws -> Delivery.Outcome {
        if settings.file != nil || settings.then != nil { return await delivery.deliver(list) }
        let rendered = settings.format.render(list)
        // Lines do not show where one list ends, and which version it has.
        var heading = ""
        if case .lines = settings.format, !call.flag("once") {
            heading = "# version \(list.version)\n"
        }
        try call.context.writeOutput(heading + rendered.text)
        return Delivery.Outcome(conditions: rendered.omissions)
    }
}
