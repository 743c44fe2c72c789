import MusterCommandLine
import MusterDisk
import MusterFollow
import MusterRuntime
import MusterValues

/// What the options of `follow` ask for. They are checked before the log is opened.
struct FollowOptions: Sendable {
    let cluster: ClusterID
    let labels: [String: String]
    let delivery: Delivery.Settings

    init(_ call: Invocation) throws(CommandError) {
        guard let named: ClusterID = try call.name(option: "cluster") else {
            throw .usage("--cluster is missing", advice: "name the list to follow")
        }
        cluster = named
        labels = try LabelFilter.labels(call.texts("where"))
        var settings = Delivery.Settings(try Self.format(call))
        (settings.file, settings.validate) = (call.text("to"), call.text("validate"))
        (settings.then, settings.allowsEmpty) = (call.text("then"), call.flag("allow-empty"))
        settings.commandLimit = call.duration("command-limit") ?? settings.commandLimit
        settings.environment = call.context.environment
        delivery = settings
        try check(call)
    }

    private static func format(_ call: Invocation) throws(CommandError) -> ListFormat {
        let word = call.text("format") ?? "lines"
        if word == "lines" {
            return .lines(
                try LinePattern(call.text("each") ?? "{address}"), head: call.texts("head"))
        }
        if hasLines(call) {
            throw .usage("--each and --head are for lines, and contradict --format \(word)")
        }
        return word == "json" ? .json : .prometheus
    }

    private static func hasLines(_ call: Invocation) -> Bool {
        call.text("each") != nil || !call.texts("head").isEmpty
    }

    private func check(_ call: Invocation) throws(CommandError) {
        if let file = delivery.file {
            let folder = LocalFile.folder(of: file)
            guard LocalFile.exists(folder) else {
                throw .usage("the folder \(folder) does not exist")
            }
        } else if delivery.validate != nil {
            throw .usage("--validate checks a file", advice: "name it with --to")
        } else if delivery.then != nil, Self.hasLines(call) || call.text("format") != nil {
            throw .usage(
                "the command of --then always gets JSON",
                advice: "for another form, name a file with --to")
        }
    }
}
