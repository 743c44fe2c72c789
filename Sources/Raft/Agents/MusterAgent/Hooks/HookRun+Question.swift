internal import MusterRuntime
internal import Synchronization

extension HookRun {
    /// The lines with which a program answers an option such as `--version`; empty if it fails.
    package static func answer(of program: String, to option: String, environment: [String]) async
        -> [String]
    {
        let lines = Mutex<[String]>([])
        let limit = Duration.seconds(10)
        let run = HookRun(
            program: program, arguments: [option], environment: environment, input: [],
            timeMax: limit, copyMax: limit,
            onLine: { line in
                lines.withLock { $0.append(line) }
                return false
            })
        let (end, _) = await BlockingThread.run(run.run)
        return end == .exited(0) ? lines.withLock { $0 } : []
    }
}
