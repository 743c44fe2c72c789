import Glibc
import MusterCommandLine

/// The program: the table of commands, and the process around it.
@main
struct Muster {
    static func main() async {
        let context = ProcessContext.live()
        var code = await Table.program.run(context)
        // A mistake in the settings of an agent must not keep its server down.
        if code != .ok, await EtcdKeeper.runAfterFailure(of: context) { code = .ok }
        exit(code.rawValue)
    }
}
