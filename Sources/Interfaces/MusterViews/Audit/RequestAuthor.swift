package import MusterModel
package import MusterWire

/// Who has made a request, and how far the journal vouches for that name.
package struct RequestAuthor: Hashable, Sendable {
    /// The name in the request.
    package let principal: Principal
    /// The reason in the author's words.
    package let reason: String
    let sender: Request.Sender?
    /// The attribute `source` of the request.
    let claimedSource: String
    /// The credential that a server has checked; nil if none has.
    private let credential: String?

    /// Nil if the input is no request.
    init?(_ input: InputReader.Incoming) {
        guard case .request(let request) = input.message.content else { return nil }
        (principal, reason) = (request.principal, request.reason)
        (sender, credential) = (request.sender, input.event.authenticated)
        claimedSource = input.event.source
    }

    /// Nil if no request is the cause of the decision, or if only a later release can read it.
    package init?(of decision: Decision, _ inputs: InputReader) {
        guard case .input(let position, _, let event) = decision.cause,
            position.partition.topic == .requests,
            // The manager could read the input, but this version may be older.
            let input = try? inputs.read(.requests, causeEvent: event)
        else { return nil }
        self.init(input)
    }

    /// Whether nobody has authenticated the name, and it is not the sender's own account either.
    package var isClaimed: Bool {
        credential == nil && sender?.isAuthenticated != true && sender?.account != principal.text
    }

    /// The name for people, such as `ann`, `ann as root`, or `bob (claimed by root on desk)`.
    package var name: String { name(withMachine: true) }

    /// The same for a narrow column.
    var shortName: String { name(withMachine: false) }

    private func name(withMachine: Bool) -> String {
        guard let sender else { return isClaimed ? "\(principal) (claimed)" : principal.text }
        let user = sender.sudoUser.map { "\($0) as " } ?? ""
        let machine = withMachine ? " on \(sender.machine)" : ""
        return isClaimed
            ? "\(principal) (claimed by \(user)\(sender.account)\(machine))"
            : user + principal.text
    }

    /// The account, the machine and the credential, as far as the request has them.
    package var origin: String? {
        let proof = credential.map { "authenticated as \($0)" }
        guard let sender else { return proof }
        let process = "\(sender.account) on \(sender.machine)"
        if let proof { return "\(process), \(proof)" }
        if sender.isAuthenticated { return "\(process), which has authenticated \(principal)" }
        return isClaimed ? "\(process), which claims the name \(principal)" : process
    }
}
