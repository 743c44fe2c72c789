package import MusterModel

extension Event {
    /// The request that the event answers.
    package var request: RequestID? {
        switch self {
        case .request(.accepted(let id, _)), .request(.rejected(let id, _, _)),
            .request(.completed(let id, _)):
            id
        default: nil
        }
    }
}
