import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Random histories, with managers that are killed between any two appends, beside `ListModel`.
@Suite struct ListHistoryTests {
    @Test(arguments: UInt64(1)...40)
    func `a random history gives the members, copies and announcements of the model`(seed: UInt64)
        async throws
    {
        var history = try await History(seed: seed)
        for step in 0..<120 {
            try await history.takeStep()
            let (world, model) = (history.world, history.model)
            try #require(world.members == model.members, "step \(step)")
            try #require(
                History.names.map(world.source) == History.names.map { model.copies[$0] },
                "step \(step)")
        }
        let (world, model) = (history.world, history.model)
        #expect(world.manager.startCount > 3)
        #expect(try world.announcements() == model.announcements)
        let views = try world.views()
        #expect(
            views.filter { $0.membership == .member }.map(\.node.text).sorted()
                == model.members.sorted())
        #expect(
            views.compactMap(\.version).max()
                == MembershipVersion(UInt64(model.announcements.count)))
        try world.verify()
    }

    private struct History {
        static let names = (1...6).map { "n\($0)" }

        var world: ListWorld
        var model: ListModel
        private var random: SeededGenerator
        private var sent: [LifecycleEvent] = []

        init(seed: UInt64) async throws {
            let hasData = !seed.isMultiple(of: 4)
            random = SeededGenerator(seed: seed)
            model = ListModel(hasData: hasData)
            world = try await ListWorld {
                $0.sync = hasData ? .copy : .nothing
                $0.concurrentSyncsMax = 6
                $0.concurrentSyncsPerSourceMax = 6
            }
        }

        mutating func takeStep() async throws {
            if random.happens(perMille: 200) { world.manager.appendsUntilKill = random.pick(4) }
            let name = random.one(of: Self.names)
            switch random.pick(100) {
            case 0..<28:
                let blank = random.one(of: [nil, nil, nil, nil, nil, nil, true, false])
                publish(.nodeUp, name, blank: blank)
                model.nodeUp(name, blank: blank)
            case 28..<42:
                publish(.nodeDown, name)
                model.nodeDown(name)
            case 42..<46:
                publish(.nodeLeaving, name)
                model.nodeLeaving(name)
            case 46..<72:
                let target = random.one(of: model.copies.keys.sorted() + [name])
                publish(.synced, target)
                model.nodeSynced(target)
            case 72..<80 where !sent.isEmpty:
                let index = random.pick(sent.count)
                world.append(.fact(.lifecycle(sent[index])), id: "\(index)")
            case 80..<82 where model.members.contains(name):
                try await world.ask(.remove(node: name.node))
                model.operatorRemoves(name)
            default:
                try await world.wait(20)
                model.now += 20
            }
            try await world.settle()
            model.settle()
        }

        private mutating func publish(
            _ kind: LifecycleEvent.Kind, _ name: String, blank: Bool? = nil
        ) {
            var event = LifecycleEvent(kind, of: name.node)
            event.blank = blank
            world.append(.fact(.lifecycle(event)), id: "\(sent.count)")
            sent.append(event)
        }
    }
}
