import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member of a share group: ADDRS TOPIC GROUP. queue_workers_test.go describes its output. */
public class QueueWorker {
    public static void main(String[] args) {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "group.id", args[2],
            "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 100);
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args[1]));
            while (true) {
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var r : records) {
                    boolean fails = r.offset() % 7 == 0 && r.deliveryCount().get() == 1;
                    report(fails ? "release" : "accept", r);
                    consumer.acknowledge(r, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                consumer.commitSync(Duration.ofSeconds(10)).forEach((partition, error) -> {
                    if (error.isEmpty()) {
                        records.records(partition.topicPartition()).forEach(r -> report("confirmed", r));
                    }
                });
            }
        }
    }

    static void report(String event, ConsumerRecord<String, String> r) {
        long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        System.out.println(event + " " + r.partition() + " " + r.offset() + " " + r.value() + " " + now);
    }
}
