package import MusterValues

extension LifecycleEvent.Kind: WireWord { package static let words = JSONWords<Self>() }
extension IgnoreReason: WireWord { package static let words = JSONWords<Self>() }
extension CopyEnd: WireWord { package static let words = JSONWords<Self>() }
extension DataGain: WireWord { package static let words = JSONWords<Self>() }
extension DataLoss: WireWord { package static let words = JSONWords<Self>() }

extension CopyFailure: WireObject {
    package static var zero: Self { Self(count: 0, source: .zero, reason: "", retryAt: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("count", &count, "How many copies have failed in a row.")
        try field("source", &source, "The source of the last one.")
        try field("reason", &reason, default: "", "The reason in the node's words.")
        try field("retryAt", &retryAt, "When the next copy may begin.")
    }
}
