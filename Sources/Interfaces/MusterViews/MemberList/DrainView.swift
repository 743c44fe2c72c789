internal import MusterCommandLine
internal import MusterModel

/// A claim that keeps a node out of traffic. It has no end.
struct DrainView: ResultObject {
    let claim: Claim

    static let form = ResultForm<DrainView>([
        .init("id", "its id, for `release --claim`") { $0.claim.publicID },
        .init("owner", "who has asked for it") { $0.claim.owner },
        .init("reason", "the reason in the request") { $0.claim.reason.unlessEmpty },
        .init("since", "its beginning") { $0.claim.since },
    ])
}
