import MusterAgent
import MusterEtcd
import MusterTesting

extension EtcdOptions {
    /// Options whose time limit for a call is not reached on a busy machine.
    static func patient(endpoint: String, peer: String) -> EtcdOptions {
        var options = EtcdOptions(endpoint: endpoint, peer: peer)
        options.limit = .patience
        return options
    }
}
