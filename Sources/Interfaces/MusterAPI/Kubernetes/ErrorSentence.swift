import MusterCommandLine
import MusterReading
import MusterRuntime

/// Describes errors in the warnings and refusals of the gate.
enum ErrorSentence {
    static func of(_ error: any Error) -> String {
        (CommandError.of(error) as? CommandError)?.message.text ?? "\(error)"
    }

    static func refusingStop(after error: any Error) -> String {
        "Muster cannot tell whether the pod may stop: \(of(error))"
    }
}
