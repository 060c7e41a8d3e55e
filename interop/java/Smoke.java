import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.streams.tests.SmokeTestClient;
import org.apache.kafka.streams.tests.SmokeTestDriver;

/** Smoke ADDR GUARANTEE DIRECTORY: runs the smoke test of Kafka Streams, and replaces its instance once. */
public class Smoke {
    static final int KEYS = 10, RECORDS_PER_KEY = 500;

    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", args[0]))) {
            admin.createTopics(Arrays.stream(SmokeTestDriver.topics()).map(t -> new NewTopic(t, 3, (short) 1)).toList()).all().get();
        }
        SmokeTestClient first = start("first", args);
        var input = CompletableFuture.supplyAsync(() -> SmokeTestDriver.generate(args[0], KEYS, RECORDS_PER_KEY, Duration.ofSeconds(20)));
        SmokeTestClient second = start("second", args);
        first.close();
        var result = SmokeTestDriver.verify(args[0], input.get(), RECORDS_PER_KEY, args[1].equals("exactly_once_v2"));
        second.close();
        System.out.println(result.result());
        System.exit(result.passed() && !first.error() && !second.error() ? 0 : 1);
    }

    static SmokeTestClient start(String name, String[] args) {
        Properties config = new Properties();
        config.putAll(Map.of("bootstrap.servers", args[0], "processing.guarantee", args[1], "state.dir", args[2] + "/" + name,
            "session.timeout.ms", "10000", "commit.interval.ms", "1000"));
        SmokeTestClient client = new SmokeTestClient(name);
        client.start(config);
        return client;
    }
}
