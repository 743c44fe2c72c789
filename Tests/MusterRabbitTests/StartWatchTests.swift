import MusterRabbit
import Testing

@Suite struct StartWatchTests {
    @Test func `a start is slow after two minutes, and the next start begins anew`() {
        var watch = StartWatch()
        let courses = [10, 100, 131].map { watch.note(isStarting: true, at: .seconds($0)) }
        #expect(courses == [.starting, .starting, .slow])

        _ = watch.note(isStarting: false, at: .seconds(135))
        #expect(watch.note(isStarting: true, at: .seconds(140)) != .slow)
    }

    @Test func `a start that ends before the broker works has failed`() {
        var watch = StartWatch()
        #expect(watch.note(isStarting: false, at: .seconds(1)) == .noStart)
        _ = watch.note(isStarting: true, at: .seconds(2))
        #expect(watch.note(isStarting: false, at: .seconds(3)) == .failed)
        #expect(watch.note(isStarting: true, at: .seconds(4)) == .failed)
    }
}
