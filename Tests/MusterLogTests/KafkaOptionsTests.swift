import MusterKafka
import MusterLog
import Testing

/// Properties that librdkafka would take in another sense than the user.
struct KafkaOptionsTests {
    @Test(arguments: ["auto.offset.reset", "acks", "request.required.acks", "partitioner"])
    func `a reserved property is also refused with the prefix of topics`(name: String) throws {
        var options = try KafkaOptions(url: "kafka://127.0.0.1:9092")
        let error = #expect(throws: LogError.self) { try options.set("topic.\(name)", "1") }
        #expect(error?.description.contains("topic.\(name)") == true)
        try options.set("topic.metadata.refresh.interval.ms", "1000")
    }

    @Test func `cipher suites get the names of OpenSSL, whose own names stay`() throws {
        let suites = try CipherSuites(
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, ECDHE-ECDSA-AES128-GCM-SHA256:!aNULL")
        #expect(suites.value == "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-AES128-GCM-SHA256:!aNULL")
        #expect(suites.warning == nil)
    }

    @Test func `cipher suites without effect are named`() throws {
        let suites = try CipherSuites("TLS_AES_256_GCM_SHA384,TLS_MADE_UP")
        #expect(suites.value == nil)
        #expect(suites.warning?.contains(/TLS_MADE_UP.*TLS_AES_256_GCM_SHA384/) == true)
        let error = #expect(throws: LogError.self) { try CipherSuites("TLS_MADE_UP") }
        #expect(error?.description.contains(/ssl.cipher.suites.*TLS_MADE_UP/) == true)
    }
}
