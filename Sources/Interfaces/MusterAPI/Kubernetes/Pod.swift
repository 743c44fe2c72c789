import MusterAgent
import MusterModel
import MusterRuntime
package import MusterWire

/// What the gate needs of a pod.
package struct Pod: Sendable {
    let name: String
    /// It tells the pod from its successors, which have the same name.
    let uid: String
    /// The label `muster/cluster`; nil if the pod is not guarded.
    let cluster: String?
    /// The annotation `muster/node`, or else the name of the pod.
    let node: NodeID
    /// The annotation `muster/risk-protected`.
    let risksProtected: Bool
    /// The name of its StatefulSet; nil if it has none.
    let statefulSet: String?
    /// Whether it is being deleted. Its containers may run for any time after that.
    let isTerminating: Bool
    /// The condition `Ready`.
    let isReady: Bool
    /// Whether Kubernetes has announced its deletion because of a taint.
    let isDrivenOutByTaint: Bool
    private let containers: [Container]
    /// Nil until it has one.
    private let address: String?
    /// The first port of each container that declares one.
    private var ports: [String: UInt16] = [:]

    private struct Container {
        let name: String
        let runs: Bool
        let isReady: Bool

        init(_ status: JSONValue) throws(JSONReadError) {
            name = try status.at("name")?.string() ?? ""
            runs = try status.at("state", "running") != nil
            isReady = try status.at("ready")?.bool() ?? false
        }
    }

    package init(_ root: JSONValue) throws(JSONReadError) {
        name = try root.at("metadata", "name")?.string() ?? ""
        uid = try root.at("metadata", "uid")?.string() ?? ""
        cluster = try root.at("metadata", "labels", "muster/cluster")?.string()
        let notes = try root.at("metadata", "annotations")
        let pattern = try notes?.at("muster/node")?.string() ?? "{pod}"
        node = NodeID(unchecked: pattern.replacing("{pod}", with: name))
        risksProtected = try notes?.at("muster/risk-protected")?.string() == "true"
        let owners = try root.at("metadata", "ownerReferences")?.array().read {
            each throws(JSONReadError) in
            (kind: try each.at("kind")?.string(), name: try each.at("name")?.string())
        }
        statefulSet = owners?.first { $0.kind == "StatefulSet" }?.name
        isTerminating = try root.at("metadata", "deletionTimestamp") != nil
        containers = try root.at("status", "containerStatuses")?.array().read(Container.init) ?? []
        let conditions = try root.at("status", "conditions")?.array().read {
            each throws(JSONReadError) in
            (
                type: try each.at("type")?.string(),
                holds: try each.at("status")?.string() == "True",
                reason: try each.at("reason")?.string()
            )
        }
        isReady = conditions?.contains { $0.type == "Ready" && $0.holds } ?? false
        isDrivenOutByTaint = conditions?.contains { $0.reason == "DeletionByTaintManager" } ?? false
        address = try root.at("status", "podIP")?.string()
        for container in try root.at("spec", "containers")?.array().read({ $0 }) ?? [] {
            let declared = try container.at("ports")?.array().read { $0 }
            let name = try container.at("name")?.string() ?? ""
            ports[name] = try declared?.first?.at("containerPort")?.integer(UInt16.self)
        }
    }

    /// Whether its kubelet has last reported a container as running. The phase does not tell that.
    var runs: Bool { containers.contains(where: \.runs) }

    /// Whether Kubernetes has lost its machine. It then takes back `Ready`, and leaves the rest of the last report.
    var isOnLostMachine: Bool { !isReady && runs && containers.allSatisfy(\.isReady) }

    /// `HOST:PORT` of that container; nil if it declares no port, or the pod has no address.
    func endpoint(of container: String) -> String? {
        guard let address, let port = ports[container] else { return nil }
        return HostPort.text(address, port)
    }

    /// Whether that container passes its probe, and the pod is to stay.
    func serves(in container: String) -> Bool {
        !isTerminating && !isOnLostMachine
            && containers.contains { $0.name == container && $0.isReady }
    }
}
