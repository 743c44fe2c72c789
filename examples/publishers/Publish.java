// Publishes the start, the heartbeats and the stop of a node with kafka-clients. docs/raft/reference/protocol.md has its variables.
import java.io.IOException;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;

class Publish {
    static String id() { return UUID.randomUUID().toString().replace("-", ""); }

    /** The store and the start, which are kept in the data directory. */
    static String[] identity() throws IOException {
        Path data = Files.createDirectories(Path.of(System.getenv("DATA"))), file = data.resolve("identity"), fresh = data.resolve("identity.new");
        String[] old = Files.exists(file) ? Files.readString(file).trim().split(" ") : new String[] {id(), "0"};
        String[] now = {old[0], String.valueOf(Long.parseLong(old[1]) + 1)};
        Files.writeString(fresh, String.join(" ", now), StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        return now;
    }

    public static void main(String[] arguments) throws Exception {
        String node = System.getenv("NODE"), prefix = System.getenv("PREFIX");
        Map<String, Object> settings = Map.of("bootstrap.servers", System.getenv("BROKERS"), "acks", "all", "max.block.ms", 10_000);
        var producer = new KafkaProducer<String, String>(settings, new StringSerializer(), new StringSerializer());
        String[] identity = identity();
        String who = "\"cluster\":\"orders\",\"node\":\"%s\",\"store\":\"%s\",\"start\":\"%s\",\"boot\":\"%s\""
            .formatted(node, identity[0], identity[1], id());
        say(producer, prefix + ".events", node, "muster.nodeUp.v1",
            who + ",\"role\":\"voter\",\"blank\":true,\"groupsVersion\":\"1\",\"groups\":[]");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                say(producer, prefix + ".events", node, "muster.nodeStopping.v1", who);
            } catch (Exception error) {
                System.err.println(error);
            }
        }));
        while (true) {
            say(producer, prefix + ".heartbeats", node, "muster.heartbeat.v1", who);
            Thread.sleep(1000);
        }
    }

    static void say(Producer<String, String> producer, String topic, String node, String type, String data) throws Exception {
        var record = new ProducerRecord<>(topic, "orders", "{" + data + "}");
        var attributes = Map.of("specversion", "1.0", "id", id(), "source", "/orders/" + node, "type", type, "time", Instant.now().toString());
        attributes.forEach((name, value) -> record.headers().add("ce_" + name, value.getBytes()));
        record.headers().add("content-type", "application/json".getBytes());
        producer.send(record).get();
    }
}
