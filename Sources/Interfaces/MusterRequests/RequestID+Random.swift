package import MusterModel

extension RequestID {
    /// A new id, such as `r-5f0c2d1e9a7b4c36`.
    package static func random() -> RequestID {
        let bits = Identifier(high: .random(in: 0...(.max)), low: 0)
        return RequestID(unchecked: "r-" + "\(bits)".prefix(16))
    }
}
