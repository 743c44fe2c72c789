import MusterManager
import MusterModel
import Testing

struct SubjectWorklistTests {
    private var worklist = SubjectWorklist<Subject, Event>([.liveness, .placement])

    @Test mutating func `a subject without a decision is skipped until the state changes`() {
        #expect(worklist.takeDecidingSubject(at: 0) == .liveness)
        worklist.beginNextPass(over: [.liveness, .placement])
        #expect(worklist.candidates == [.liveness])
        _ = worklist.takeDecidingSubject(at: 0)
        #expect(worklist.candidates == [.placement])
    }

    @Test mutating func `a subject that was asked before the last decision is asked again`() {
        _ = worklist.takeDecidingSubject(at: 1)
        worklist.beginNextPass(over: [.liveness, .placement])
        #expect(worklist.candidates == [.liveness, .placement])
    }
}
