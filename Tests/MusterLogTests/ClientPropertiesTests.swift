import Foundation
import MusterKafka
import MusterLog
import Testing

struct ClientPropertiesTests {
    private static let java = """
        # The team's file
        bootstrap.servers = a:9092, b:9092
        security.protocol: SASL_SSL
        sasl.mechanism=scram-sha-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
            username="muster" password='a b';
        ssl.endpoint.identification.algorithm=
        """

    private func read(_ text: String, _ encoding: String.Encoding = .utf8) throws
        -> ClientProperties
    {
        let file = URL.temporaryDirectory.appending(path: UUID().uuidString)
        try text.write(to: file, atomically: false, encoding: encoding)
        defer { unlink(file.path()) }
        var files = SettingFiles()
        return try ClientProperties(file.path(), servers: "a:9092", &files)
    }

    @Test(arguments: [String.Encoding.utf8, .utf16], ["\n", "\r\n"])
    func `a file of the Java client becomes properties of librdkafka`(
        encoding: String.Encoding, lineEnd: String
    ) throws {
        let file = try read(Self.java.replacing("\n", with: lineEnd), encoding)
        #expect(file.unused.isEmpty)
        #expect(
            file.values == [
                "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
                "sasl.username": "muster", "sasl.password": "a b",
                "ssl.endpoint.identification.algorithm": "none",
            ])
    }

    @Test func `a backslash belongs to a password of librdkafka`() throws {
        #expect(
            try read("sasl.password=a\\tb\\\nclient.id=c").values == [
                "sasl.password": "a\\tb\\", "client.id": "c",
            ])
    }

    @Test func `settings without an effect are named, but a stray secret is not`() throws {
        let file = try read(
            "acks=1\nbootstrap.servers=other:9092\nkey.serializer=x\nmy.stray.secret\nlinger.ms=1\nclient.id=c"
        )
        #expect(file.values == ["client.id": "c"])
        #expect(
            file.unused == [
                "acks", "bootstrap.servers", "key.serializer", "linger.ms",
                "a line that is not NAME=VALUE",
            ])
    }

    @Test(arguments: [
        "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler",
        "sasl.jaas.config=Module required\nusername=\"a\" password=\"b\";\nsasl.mechanism=PLAIN",
        "sasl.jaas.config=Module required username=a password=b;",
        "sasl.jaas.config=Module required username=a password='${env:B}';\nsasl.mechanism=PLAIN",
        "ssl.truststore.location=/nonexistent",
    ])
    func `a login that cannot work is refused with the name of its setting`(text: String) {
        let error = #expect(throws: LogError.self) { try read(text) }
        #expect(error?.description.contains(text.prefix { $0 != "=" }) == true)
    }
}
