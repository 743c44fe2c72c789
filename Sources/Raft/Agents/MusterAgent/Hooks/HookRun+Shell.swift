internal import Glibc
internal import MusterDisk
internal import MusterRuntime

extension HookRun {
    /// Runs a user's command with the shell, and passes its output on. It is ended if the task is cancelled.
    ///
    /// - Returns: how it ended, and the last part of its standard error.
    package static func shell(
        _ command: String, environment: [String: String], input: [UInt8], timeMax: Duration
    ) async -> (end: End, said: String) {
        let isCancelled = Watched(false)
        let run = HookRun(
            program: "/bin/sh", arguments: ["-c", command],
            environment: environment.map { "\($0.key)=\($0.value)" }, input: input,
            timeMax: timeMax,
            copyMax: timeMax, outputMax: 1 << 28, isAbandoned: { isCancelled.value },
            onLine: { line in
                let bytes = Array((line + "\n").utf8)
                _ = write(STDOUT_FILENO, bytes, bytes.count)
                return false
            })
        return await withTaskCancellationHandler {
            await BlockingThread.run(run.run)
        } onCancel: {
            isCancelled.update { $0 = true }
        }
    }
}
