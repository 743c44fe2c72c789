/// The path of a member of the policy whose value is one of a few words.
package enum PolicyChoice: Sendable {
    case joinPolicy(PolicyMember.Path<Policy.JoinPolicy>)
    case membership(PolicyMember.Path<Policy.MembershipSource>)
    case liveness(PolicyMember.Path<Policy.LivenessSource>)
    case sync(PolicyMember.Path<Policy.Sync>)

    /// The same member, with its values as text.
    package struct Words {
        package let all: [String]
        package let path: PartialKeyPath<Policy>
        package let value: (Policy) -> String
        /// Puts a word into a patch. With nil or an unknown word, the patch leaves the member as it is.
        package let set: (String?, inout PolicyPatch) -> Void
        let copy: (Policy, inout Policy) -> Void

        fileprivate init<Value: RawRepresentable<String> & CaseIterable>(
            _ path: WritableKeyPath<Policy, Value>
        ) {
            all = Value.allCases.map(\.rawValue)
            self.path = path
            value = { $0[keyPath: path].rawValue }
            set = { word, patch in patch[dynamicMember: path] = word.flatMap(Value.init(rawValue:))
            }
            copy = { source, target in target[keyPath: path] = source[keyPath: path] }
        }
    }

    package var words: Words {
        switch self {
        case .joinPolicy(let path): Words(path)
        case .membership(let path): Words(path)
        case .liveness(let path): Words(path)
        case .sync(let path): Words(path)
        }
    }
}
