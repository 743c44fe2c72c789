internal import MusterModel

/// Explains why the agent's own broker cannot be observed, and what helps.
///
/// The texts do not name the broker, because `muster status` puts the name of its node before them.
struct UnseenBroker {
    let options: RabbitOptions
    /// Whether the broker was seen before. Until then, its name may be wrong.
    let isKnown: Bool
    let cookies: CookieCheck

    func problem(_ failure: ErlangProblem) -> NodeProblem {
        switch failure {
        case .absent(let why):
            NodeProblem(
                .serverDown, "the broker does not run: \(why)",
                advice: isKnown
                    ? "start it; if it ends again, its log says why"
                    : "start it, or correct --rabbitmq and --rabbitmq-port")
        case .starting(let why): problemOfStoppedApplication(why)
        case .refused(let why): problemOfRefusal(why)
        case .unusable(let why):
            NodeProblem(
                .unobserved, "the agent cannot run Erlang: \(why)",
                advice:
                    "install the Erlang that the broker uses, and let the agent's user run its `erl`\(alsoTLS)"
            )
        case .silent(let why):
            NodeProblem(
                .serverSilent, "the broker does not work: \(why)",
                advice: isKnown ? "restart it" : "wait until it has started")
        case .failed(let why):
            NodeProblem(
                .unobserved, "the broker cannot be observed: \(why)",
                advice: "look for the cause in the logs of the broker and of its agent, "
                    + "and check that Muster supports this release of RabbitMQ\(alsoTLS)")
        }
    }

    private var alsoTLS: String {
        options.security.map { "; also check --rabbitmq-tls, now \($0)" } ?? ""
    }

    /// The process can outlast a failed start, and a service manager then sees nothing to start.
    private func problemOfStoppedApplication(_ why: String) -> NodeProblem {
        // The next observation reports a cookie that cannot be read.
        if case .refused(let other)? = (try? options.cookie.read()).map(cookies.lastAnswer) {
            return NodeProblem(
                .serverDown, "RabbitMQ does not start, and \(other) refuses this broker's cookie",
                advice:
                    "restart the broker with the cookie of the other brokers, and put that cookie "
                    + "into \(options.cookie.path) for its agent; if they have the same cookie, "
                    + "look for the cause in the broker's log\(alsoTLS)")
        }
        return NodeProblem(
            .serverDown, why,
            advice:
                "run `\(options.node.rabbitmqctl) start_app` on its machine, unless RabbitMQ is "
                + "starting or has paused for a network partition; if the command fails or hangs, "
                + "read the broker's log: its process may need a restart")
    }

    private func problemOfRefusal(_ why: String) -> NodeProblem {
        let text = "the broker cannot be asked: \(why)"
        let correction = "correct --rabbitmq-cookie, now \(options.cookie.path)"
        // `why` then says what is wrong with the file.
        guard let cookie = try? options.cookie.read() else {
            return NodeProblem(.accessRefused, text, advice: correction)
        }
        return switch cookies.lastAnswer(about: cookie) {
        case .accepted(let other):
            NodeProblem(
                .accessRefused, "the broker refuses the agent's cookie, which \(other) accepts",
                advice: "restart the broker with the cookie of the other brokers, which is in "
                    + "\(options.cookie.path)\(alsoTLS)")
        case .refused(let other):
            NodeProblem(
                .accessRefused, "the broker refuses the agent's cookie, and so does \(other)",
                advice: correction + alsoTLS)
        case .unknown:
            NodeProblem(
                .accessRefused, text,
                advice: "\(correction); if that file has the cookie of the other brokers, "
                    + "restart this broker with that cookie\(alsoTLS)")
        }
    }
}
