import MusterAgent
import MusterCommandLine

/// How etcd is installed on a machine. Each case has a drop-in for `etcd@.service` in
/// `packaging/hooks/etcd/installations`.
enum EtcdInstallation: String, CaseIterable {
    case debian, kubeadm, kubespray

    var user: String { self == .debian ? "etcd" : "root" }
    var data: String { self == .debian ? "/var/lib/etcd/default" : "/var/lib/etcd" }

    private static let shipped = AgentPlan.shippedHooks + "/etcd"
    private var dropIn: String { "\(Self.shipped)/installations/\(rawValue).conf" }

    /// The settings with which the unit will start etcd.
    func flags(_ context: ProcessContext) throws(CommandError) -> EtcdFlags {
        let path =
            switch self {
            case .debian: "/etc/default/etcd"
            case .kubeadm: dropIn
            case .kubespray: "/etc/etcd.env"
            }
        let bytes = LocalFile.exists(path) ? try context.read(path) : []
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        return EtcdFlags(variables: lines.map { String($0.trimmingPrefix("Environment=")) })
    }

    /// Adds what the agent needs to start and stop etcd.
    func addHooks(to plan: inout AgentPlan, _ context: ProcessContext) throws {
        plan.options["hooks"] = Self.shipped
        plan.serverUnit = "etcd@\(plan.node)"
        try plan.copy("\(Self.shipped)/etcd@.service", into: AgentPlan.units)
        try plan.copy(dropIn, into: "\(AgentPlan.units)/etcd@.service.d")
        if user != "root" { try plan.copy(rule: "\(Self.shipped)/muster-etcd.rules") }
        // With other data, that unit belongs to another cluster.
        if LocalFile.exists("\(AgentPlan.units)/multi-user.target.wants/etcd.service"),
            plan.folder == (try flags(context).data ?? data)
        {
            plan.serverFiles.append(Self.handover(to: plan.node))
        }
    }

    /// Keeps the installation's own unit from starting once the hook `startMember` has run.
    private static func handover(to node: String) -> AgentPlan.File {
        AgentPlan.File(
            path: "\(AgentPlan.units)/etcd.service.d/muster-\(node).conf",
            text: """
                # Once Muster has added this member again, the unit etcd@\(node) runs its server.
                [Unit]
                ConditionPathExists=!/var/lib/muster-agent/\(node)/muster-etcd.env

                """)
    }
}
