package import MusterModel

extension EngineSetting: WireUnion {
    package static let shape = SchemaShape(
        "engineSetting", "A setting in which the servers of a cluster have to agree.")
    package static let tag: StaticString? = "kind"
    package static let cases = JSONWords<Self>(cases: [
        Self("", .limit(value: nil, atLeast: nil)), Self("", .release(value: nil, atLeast: nil)),
        Self("", .names(value: nil, contains: [])),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        let own: StaticString =
            "What the server has, or would have at its start; absent if unknown."
        switch relation {
        case .limit(var value, var least):
            field.kind("limit", "A number, such as a quota.")
            try field("value", &value, own)
            try field("atLeast", &least, "The smallest value that a newcomer may have.")
            relation = .limit(value: value, atLeast: least)
        case .release(var value, var least):
            field.kind("release", "A release, such as 3.5.30.")
            try field("value", &value, own)
            try field("atLeast", &least, "The oldest release that a newcomer may have.")
            relation = .release(value: value, atLeast: least)
        case .names(var value, var needed):
            field.kind("names", "A list, such as that of accounts or plugins.")
            try field("value", &value, own)
            try field("contains", &needed, default: [], "The names that a newcomer must have.")
            relation = .names(value: value, contains: needed)
        }
        try field("name", &name, "The name of the setting; release for the engine's own release.")
    }
}
