import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** The load of Kafka's Java client with its default settings. bench/clients.go describes the arguments. */
public class Load {
    static final long WARM_UP_MS = 2000;

    /** Work runs for at most the given time, and returns its number of records. */
    interface Work { long run(long milliseconds) throws Exception; }

    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[1]);
        String topic = args[2];
        long milliseconds = Long.parseLong(args[3]);
        if (args[0].equals("produce")) {
            try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
                measure(ms -> produce(producer, topic, ms), milliseconds);
            }
        } else {
            try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(p -> new TopicPartition(topic, p.partition())).toList());
                measure(ms -> consume(consumer, ms), milliseconds);
            }
        }
    }

    static void measure(Work work, long milliseconds) throws Exception {
        work.run(Math.min(WARM_UP_MS, milliseconds));
        System.out.println("start");
        long start = System.nanoTime(), records = work.run(milliseconds);
        double rate = records * 1e9 / (System.nanoTime() - start);
        System.out.println("{\"records\": " + records + ", \"records_per_second\": " + rate + "}");
    }

    static long produce(Producer<byte[], byte[]> producer, String topic, long milliseconds) throws Exception {
        byte[] value = new byte[1000];
        new Random(1).nextBytes(value);
        var failure = new AtomicReference<Exception>();
        Callback callback = (metadata, e) -> { if (e != null) failure.set(e); };
        long records = 0, end = System.currentTimeMillis() + milliseconds;
        do {
            producer.send(new ProducerRecord<>(topic, value), callback);
            records++;
        } while (System.currentTimeMillis() < end);
        producer.flush();
        if (failure.get() != null) throw failure.get();
        return records;
    }

    static long consume(Consumer<byte[], byte[]> consumer, long milliseconds) {
        long total = consumer.endOffsets(consumer.assignment()).values().stream().mapToLong(x -> x).sum();
        consumer.seekToBeginning(consumer.assignment());
        long records = 0, end = System.currentTimeMillis() + milliseconds;
        while (records < total && System.currentTimeMillis() < end) {
            records += consumer.poll(Duration.ofMillis(100)).count();
        }
        return records;
    }
}
