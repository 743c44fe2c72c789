import MusterAgent
import MusterModel
import Testing

struct EvidenceSenderTests {
    private var sender = EvidenceSender(cluster: AgentWorld.cluster, boot: ComponentSamples.boot)
    private var effects = AgentEffectBuffer(lastToken: 0)

    @Test
    mutating func `a log that does not answer stops the reports first, and then the heartbeats`() {
        for _ in 0..<20 {
            sender.sendReports(
                about: [ComponentSamples.leadership(term: 1)], by: ComponentSamples.identity,
                now: .zero, &effects)
        }
        #expect(effects.takeAll().count == 16)
        let heartbeat = Heartbeat(
            identity: ComponentSamples.identity, boot: ComponentSamples.boot, copies: [])
        for _ in 0..<20 where sender.hasRoomForHeartbeat {
            sender.sendHeartbeat(heartbeat, now: .zero, &effects)
        }
        #expect(effects.takeAll().count == 16)
        _ = sender.finishAppend(1, isAcknowledged: false)
        #expect(sender.hasRoomForHeartbeat)
    }
}
