package import MusterModel
internal import MusterRuntime

/// What Linux and systemd say about the machine of the agent.
package struct MachineFiles: Sendable {
    private let root: String

    /// - Parameter root: the folder that has `proc` and `run`; empty: those of this machine.
    package init(root: String = "") { self.root = root }

    /// Its boot, and whether it is about to shut down.
    package func read() -> StopAnswer.Machine {
        StopAnswer.Machine(start: start, shutsDown: shutsDown)
    }

    /// A container has the boot id of its host, so the start of the first process counts, too.
    private var start: UInt64? {
        let boot = text(of: "/proc/sys/kernel/random/boot_id").filter(\.isHexDigit).prefix(12)
        guard let id = UInt64(boot, radix: 16) else { return nil }
        // The name of the process stands in brackets and may contain spaces. The start is field 22.
        let fields = text(of: "/proc/1/stat").split(separator: ")").last?.split(separator: " ")
        let ticks = fields?.dropFirst(19).first.flatMap { UInt64($0) } ?? 0
        return id &+ ticks
    }

    /// systemd-logind writes this file for `shutdown`, and removes it for `shutdown -c`.
    private var shutsDown: Bool {
        text(of: "/run/systemd/shutdown/scheduled").split(separator: "\n").contains {
            $0.hasPrefix("MODE=") && !$0.hasPrefix("MODE=dry-")
        }
    }

    private func text(of path: String) -> String {
        String(decoding: ProcessTable.read(root + path), as: UTF8.self)
    }
}
