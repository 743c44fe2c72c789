/// How much a client may ask for: a bucket of units that fills at a steady rate.
///
/// A request costs one unit, and so do each event, each 4 KiB of a body, and each 64 KiB of older
/// records that are read for it.
struct Allowance {
    static let perSecond = 500
    private static let capacity = 2000.0

    private var units = capacity
    private var filled = ContinuousClock.now

    static func cost(ofBytes count: Int) -> Int { count / 4096 }

    static func cost(ofReading bytes: Int) -> Int { bytes / 65_536 }

    /// - Returns: false if there are too few units. Then none is taken.
    mutating func take(_ cost: Int) -> Bool {
        let now = ContinuousClock.now
        units = min(Self.capacity, units + (now - filled) / .seconds(1) * Double(Self.perSecond))
        filled = now
        guard units >= Double(cost) else { return false }
        units -= Double(cost)
        return true
    }
}
