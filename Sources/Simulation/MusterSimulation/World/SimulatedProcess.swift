/// A manager or an agent that runs. It is a class, because a loop takes long to copy.
final class SimulatedProcess<Loop> {
    var loop: Loop

    init(_ loop: Loop) { self.loop = loop }
}
