import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

/** Bench NAME CASE ADDR DIRECTORY RESULTS: runs until it has that many results, and prints its memory. */
public class Bench {
    static final AtomicLong seen = new AtomicLong();

    static void count(Object key, Object value) { seen.incrementAndGet(); }

    public static void main(String[] args) throws Exception {
        Properties config = new Properties();
        config.putAll(Map.of("application.id", args[0], "bootstrap.servers", args[2], "state.dir", args[3],
            "processing.guarantee", "exactly_once_v2", "num.stream.threads", 2, "transaction.timeout.ms", 60000,
            "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
            "batch.size", 262144)); // the default of 16 KiB would wait for many more syncs of the broker
        if (!args[0].endsWith("cached")) config.put("statestore.cache.max.bytes", 0);

        KafkaStreams streams = new KafkaStreams(topology(args[1]), config);
        streams.setUncaughtExceptionHandler(e -> {
            e.printStackTrace();
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        while (seen.get() < Long.parseLong(args[4]) || streams.state() != KafkaStreams.State.RUNNING) {
            if (streams.state() == KafkaStreams.State.ERROR) System.exit(1);
            Thread.sleep(20);
        }
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        Files.readAllLines(Path.of("/proc/self/status")).forEach(System.out::println);
    }

    static Topology topology(String kind) {
        StreamsBuilder builder = new StreamsBuilder();
        switch (kind) {
            case "wordcount", "keys" -> builder.<String, String>stream("left").flatMapValues(line -> Arrays.asList(line.split(" ")))
                .selectKey((key, word) -> word).repartition().peek(Bench::count)
                .groupByKey().count().toStream().to("out", Produced.with(Serdes.String(), Serdes.Long()));
            case "join" -> builder.<String, String>stream("left")
                .join(builder.<String, String>stream("right"), (l, r) -> l + r, JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1)))
                .peek(Bench::count).to("out");
            default -> builder.stream("left", Consumed.with(Serdes.String(), Serdes.ByteArray())).peek(Bench::count)
                .toTable(Materialized.<String, byte[]>as(Stores.persistentTimestampedKeyValueStore("table"))
                    .withKeySerde(Serdes.String()).withValueSerde(Serdes.ByteArray()));
        }
        return builder.build();
    }
}
