internal import MusterTesting

/// Which optional fields the nodes of a service send. The first values are those of the smallest events.
package struct Dialect: Sendable {
    /// By which fields all events and heartbeats name their process.
    package enum Naming: CaseIterable, Sendable {
        case anonymous, address, process, disk, diskAndProcess
    }

    package private(set) var naming = Naming.anonymous
    /// Whether `nodeUp` has `address`.
    package private(set) var statesAddress = false
    package private(set) var statesBlank = false
    /// Whether `synced` and `syncFailed` have `command`.
    private(set) var statesCommand = false
    package private(set) var statesLabels = false
    /// The `lease` in `nodeUp`; nil if there is none.
    private(set) var lease: Duration?

    init(hasData: Bool, _ dice: inout SeededGenerator) {
        if dice.happens(perMille: 120) { return }
        naming = dice.one(of: Naming.allCases)
        statesAddress = dice.happens(perMille: 800) || naming == .address
        statesBlank = dice.happens(perMille: 600) && hasData
        statesCommand = dice.happens(perMille: 600)
        statesLabels = dice.happens(perMille: 500)
        lease = dice.happens(perMille: 200) ? .seconds(3) : nil
    }

    var namesDisk: Bool { naming == .disk || naming == .diskAndProcess }
    var namesProcess: Bool { naming == .process || naming == .diskAndProcess }

    /// Whether a restart on an empty disk looks like any other.
    package var hidesDisks: Bool { !namesDisk && !statesBlank }

    /// The fields that each event about a process has.
    func fields(naming process: ProcessHistory) -> [String: ListInput.Value] {
        var fields: [String: ListInput.Value] = [:]
        if naming == .address { fields["address"] = .text(process.address) }
        if namesProcess { fields["process"] = .text(process.id) }
        if namesDisk {
            fields["store"] = .text(process.store)
            fields["start"] = .number(process.start)
        }
        return fields
    }

    /// Whether an event shows which of two processes it is about.
    func tellsApart(_ one: ProcessHistory, _ other: ProcessHistory) -> Bool {
        namesDisk || namesProcess || naming == .address && one.address != other.address
    }

    /// The choices in words.
    var summary: String {
        let fields = [
            ("address", statesAddress), ("blank", statesBlank), ("command", statesCommand),
            ("labels", statesLabels), ("lease", lease != nil),
        ]
        return "naming \(naming)" + fields.filter(\.1).map { ", sends \($0.0)" }.joined()
    }
}
