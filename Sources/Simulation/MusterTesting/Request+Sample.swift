package import MusterModel

extension Request {
    /// A request of the operator "ann" that is valid for a minute.
    package static func ofOperator(_ id: String, _ action: Action, overrides: [Override] = [])
        -> Request
    {
        Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: overrides, action: action)
    }
}
