package import MusterFormat
package import MusterList
import MusterValues

extension ListPolicy: WireObject {
    package static let shape = SchemaShape("listPolicy", "The policy of a list of members.")
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("join", &join, "The automation mode for nodes that may join.")
        try field("removal", &removal, "The automation mode for members that are down.")
        try field(
            "replacement", &replacement,
            "The automation mode for members that have lost their data.")
        try field(
            "restrictsJoins", &restrictsJoins, "Whether only the listed nodes join automatically.")
        try field("listed", &listed, "Those nodes.")
        try field(
            "sync", &sync,
            "Whether a node copies the data first; absent until somebody says it, and it then does."
        )
        try field("liveness", &liveness, "Which nodes are down when they are silent.")
        try field(
            "heartbeatInterval", &heartbeatInterval,
            "The interval between the heartbeats of a node.")
        try field("lease", &lease, "The time for which a heartbeat proves that a node is alive.")
        try field(
            "removalDelay", &removalDelay,
            "The time for which a member has to be down before it is removed.")
        try field(
            "concurrentSyncsMax", &concurrentSyncsMax, "The maximum number of simultaneous copies.")
        try field(
            "concurrentSyncsPerSourceMax", &concurrentSyncsPerSourceMax, "The same for one source.")
        try field("attemptsMax", &attemptsMax, "The number of quick attempts of a copy.")
        try field(
            "backoffMin", &backoffMin,
            "The first wait after a failed copy, which doubles with each failure.")
        try field("backoffMax", &backoffMax, "The longest wait between quick attempts.")
        try field("stallRetry", &stallRetry, "The wait between later attempts.")
        try field(
            "copyLimit", &copyLimit, "The time without progress after which a copy is reported.")
    }
}

extension ListRefusal: WireObject {
    package static let shape = SchemaShape(
        "listRefusal",
        "Why a list does not do something: a code, and the parts of the sentence for people.")
    package static var zero: Self { Self(.noSource) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("code", &code, "The reason.")
        try field("nodes", &nodes, default: [], "The nodes of the sentence, in its order.")
        try field("numbers", &numbers, default: [], "Its numbers, in order. Durations are in ms.")
        try field("text", &text, default: "", "Free text, for instance the id of a request.")
        try field("cause", &cause, "Why the proposal has ended that somebody wants to approve.")
    }
}

extension NodeProfile: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try mark.visit(&field)
        try field("blank", &blank, "Whether its disk has no data; absent if that is unknown.")
        try field("keepsData", &keepsData, default: true, "False if it never keeps any data.")
        try field("role", &role, default: .voter, "A label for the service.")
        try field("zone", &zone, default: "", "Its failure domain.")
        try field("labels", &labels, default: .zero, "Its labels.")
        try field("lease", &lease, "The lease that it has stated.")
        try field("founded", &founded, "When the list was founded whose data it has.")
        try field("unready", &unreadyReason, "Why it is not ready, in its words; absent if it is.")
    }
}

extension ListPolicy.Liveness: WireWord { package static let words = JSONWords<Self>() }
extension ListPolicy.Automation: WireWord { package static let words = JSONWords<Self>() }
extension ListPolicy.Mode: WireWord { package static let words = JSONWords<Self>() }
extension ListPolicy.Sync: WireWord { package static let words = JSONWords<Self>() }
extension ListRefusal.Code: WireWord { package static let words = JSONWords<Self>() }
extension ListedNode.Liveness: WireWord { package static let words = JSONWords<Self>() }
extension ListEvent.DelayReason: WireWord { package static let words = JSONWords<Self>() }
extension ListEvent.CancelReason: WireWord { package static let words = JSONWords<Self>() }
extension RemovalReason: WireWord { package static let words = JSONWords<Self>() }
