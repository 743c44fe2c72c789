package import MusterModel

// A policy and a patch have the fields that `Policy.members` lists.

extension Policy: WireObject {
    package static let shape = SchemaShape(
        "policy", "The membership policy of a cluster.", isWhole: true)
    package static var zero: Policy { Policy() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        for member in Self.members {
            switch member.place {
            case .mode(let path): try field.setting(member, &self, path)
            case .choice(.joinPolicy(let path)): try field.setting(member, &self, path)
            case .choice(.membership(let path)): try field.setting(member, &self, path)
            case .choice(.liveness(let path)): try field.setting(member, &self, path)
            case .choice(.sync(let path)): try field.setting(member, &self, path)
            case .nodes(let path):
                try field(member.name, keeping: &self[keyPath: path].distinct, member.meaning)
            case .count(let path): try field.setting(member, &self, path)
            case .length(let path): try field.setting(member, &self, path)
            case .release(let path): try field.setting(member, &self, path)
            }
        }
    }
}

extension PolicyPatch: WireObject {
    package static let shape = SchemaShape(
        "policyPatch", "The members of a policy to change. Omitted members do not change.")
    package static var zero: PolicyPatch { PolicyPatch() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        for member in Policy.members {
            switch member.place {
            case .mode(let path): try field.setting(member, &self[dynamicMember: path])
            case .choice(.joinPolicy(let path)):
                try field.setting(member, &self[dynamicMember: path])
            case .choice(.membership(let path)):
                try field.setting(member, &self[dynamicMember: path])
            case .choice(.liveness(let path)): try field.setting(member, &self[dynamicMember: path])
            case .choice(.sync(let path)): try field.setting(member, &self[dynamicMember: path])
            case .nodes(let path):
                var nodes = self[dynamicMember: path]?.distinct
                try field.setting(member, &nodes)
                self[dynamicMember: path] = nodes?.elements
            case .count(let path): try field.setting(member, &self[dynamicMember: path])
            case .length(let path): try field.setting(member, &self[dynamicMember: path])
            case .release(let path): try field.setting(member, &self[dynamicMember: path])
            }
        }
    }
}

extension FieldVisitor {
    /// A member of a policy.
    fileprivate mutating func setting<Value: WireForm & Equatable>(
        _ member: PolicyMember, _ policy: inout Policy, _ path: PolicyMember.Path<Value>
    ) throws(Failure) {
        if member.isAlwaysWritten {
            try callAsFunction(member.name, keeping: &policy[keyPath: path], member.meaning)
        } else {
            try callAsFunction(
                member.name, &policy[keyPath: path],
                default: Policy()[keyPath: path], member.meaning)
        }
    }

    /// A member of a patch.
    fileprivate mutating func setting<Value: WireForm>(
        _ member: PolicyMember, _ value: inout Value?
    ) throws(Failure) {
        try callAsFunction(member.name, &value, member.meaning)
    }
}
