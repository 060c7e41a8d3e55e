import java.lang.reflect.Field;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.state.*;

/**
 * Oracle DIRECTORY RECORDS: runs topologies.txt in Kafka's TopologyTestDriver with random input, and
 * writes the golden files. Go functions cannot take null, so the functions here pass null values on,
 * and filters remove them before keyby and windows.
 *
 * In Kafka each operator has its own stream time, which only the records that reach it advance. A
 * watermark is that of all inputs. So before each record, windows and joins get a tick with the latest time.
 */
@SuppressWarnings({"unchecked", "deprecation", "removal"})
public class Oracle {
    public static void main(String[] args) throws Exception {
        Path golden = Files.createDirectories(Path.of(args[0], "golden"));
        for (String program : Files.readAllLines(Path.of(args[0], "topologies.txt"))) {
            if (!program.isEmpty() && !program.startsWith("#")) {
                Files.write(golden.resolve(program.replaceAll("[ :]", "_") + ".txt"), play(program, Integer.parseInt(args[1])));
            }
        }
    }

    static Properties config() {
        Properties config = new Properties();
        config.put("application.id", "oracle");
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        config.put("statestore.cache.max.bytes", 0);
        config.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
        config.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
        return config;
    }

    static List<String> play(String program, int records) throws Exception {
        List<String> lines = new ArrayList<>(List.of(program));
        List<String> topics = Arrays.stream(program.replace("global", " b").split(" ")).filter(word -> word.length() == 1).toList();
        Random random = new Random(program.hashCode());
        Oracle oracle = new Oracle();
        try (TopologyTestDriver driver = new TopologyTestDriver(oracle.build(program), config())) {
            var out = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
            long now = 0, watermark = 0;
            for (int i = 0; i < records; i++) {
                now += random.nextInt(30) == 0 ? random.nextInt(40) : random.nextInt(4);
                long time = Math.max(0, now - (random.nextInt(3) == 0 ? random.nextInt(25) : 0));
                String topic = topics.get(random.nextInt(topics.size()));
                String key = random.nextInt(15) == 0 ? null : "k" + random.nextInt(3);
                String value = random.nextInt(8) == 0 ? null : "" + random.nextInt(100);
                watermark = Math.max(watermark, time);
                time = Math.max(time, watermark - oracle.maxDisorder);
                if (program.contains("versioned") && topic.equals("b")) time = watermark;
                for (String side : oracle.ticks.keySet()) {
                    disableOuterJoinShortcut(driver);
                    driver.createInputTopic(side, new StringSerializer(), new StringSerializer()).pipeInput(side, "0", watermark);
                }
                disableOuterJoinShortcut(driver);
                driver.createInputTopic(topic, new StringSerializer(), new StringSerializer()).pipeInput(key, value, time);
                StringBuilder line = new StringBuilder(topic + " " + key + " " + value + " " + time);
                out.readRecordsToList().forEach(r -> line.append(" | " + r.key() + " " + r.value() + " " + r.timestamp()));
                lines.add(line.toString());
            }
        }
        return lines;
    }

    /**
     * Left and outer joins of streams skip their search for unmatched records based on minTime. After a
     * search that is the time of the last record visited, not of the oldest one left. So results come later
     * than their window closes, by a delay that depends on restarts. This makes every record search.
     */
    static void disableOuterJoinShortcut(TopologyTestDriver driver) throws Exception {
        for (Object node : ((ProcessorTopology) field(driver, "processorTopology").get(driver)).processors()) {
            Object processor = field(node, "processor").get(node);
            if (processor != null && field(processor, "sharedTimeTracker") != null) {
                Object tracker = field(processor, "sharedTimeTracker").get(processor);
                field(tracker, "minTime").set(tracker, 0L);
            }
        }
    }

    static Field field(Object object, String name) {
        for (Class<?> c = object.getClass(); c != null; c = c.getSuperclass()) {
            for (Field field : c.getDeclaredFields()) {
                if (field.getName().equals(name) && field.trySetAccessible()) return field;
            }
        }
        return null;
    }

    static boolean isEven(String v) { return v.charAt(v.length() - 1) % 2 == 0; }
    static String group(String v) { return "g" + v.charAt(v.length() - 1) % 3; }
    static String foreignKey(String v) { return "k" + v.charAt(v.length() - 1) % 4; }
    static String mark(String v) { return v == null ? null : "m" + v; }
    static String tail(String v) { return v.substring(Math.max(0, v.length() - 16)); }
    static String plus(String k, String v, String a) { return tail(a + "+" + v); }
    static String minus(String k, String v, String a) { return tail(a + "-" + v); }
    static String merged(String k, String a, String b) { return a.isEmpty() ? b : tail(a + "~" + b); }
    static String pair(String l, String r) { return l + "&" + r; }

    interface Windows { KTable<Windowed<String>, String> fold(EmitStrategy emit); }

    final StreamsBuilder builder = new StreamsBuilder();
    final Deque<Object> stack = new ArrayDeque<>();
    int words;
    List<Duration> args;
    final Map<String, KStream<String, String>> ticks = new TreeMap<>(); // by topic, which is also their key
    boolean hasWindow;
    long maxDisorder = Integer.MAX_VALUE;

    Topology build(String program) {
        for (String word : program.split(" ")) {
            String[] parts = word.split(":");
            args = Arrays.stream(parts).skip(1).map(ms -> Duration.ofMillis(Long.parseLong(ms))).toList();
            words++;
            stack.push(apply(parts[0]));
        }
        stream().to("out");
        return builder.build();
    }

    String name() { return "n" + words; }
    KStream<String, String> stream() { return (KStream<String, String>) stack.pop(); }
    KTable<String, String> table() { return (KTable<String, String>) stack.pop(); }

    KStream<String, String> withTicks(KStream<String, String> s, String topic) { return s.merge(ticks.computeIfAbsent(topic, builder::stream)); }

    static KStream<String, String> withoutTicks(KStream<String, String> s) { return s.filter((k, v) -> k == null || !k.startsWith("tick")); }

    // A second window gets no ticks: its watermark waits for the results of the first.
    KGroupedStream<String, String> forWindows(KStream<String, String> s) {
        boolean isFirst = !hasWindow;
        hasWindow = true;
        return (isFirst ? withTicks(withValues(s), "tick") : withValues(s)).groupByKey();
    }

    /**
     * The input of joins has no late records, which the library drops and Kafka joins in part. Kafka also
     * sends an unmatched record at once if it arrives in the grace period, although its partner may come.
     */
    KStream<String, String> join(String kind, KStream<String, String> right) {
        Duration before = args.get(0), after = args.get(args.size() - 2), grace = args.get(args.size() - 1);
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(before, grace).after(after);
        long nearest = Math.min(before.toMillis(), after.toMillis());
        maxDisorder = Math.min(maxDisorder, kind.equals("join") ? Math.max(0, nearest + grace.toMillis() - 1) : Math.max(0, nearest - 1));
        KStream<String, String> l = withTicks(stream(), "tick"), r = withTicks(right, "tick-right");
        return withoutTicks(switch (kind) {
            case "join" -> l.join(r, Oracle::pair, windows);
            case "left" -> l.leftJoin(r, Oracle::pair, windows);
            default -> l.outerJoin(r, Oracle::pair, windows);
        });
    }

    Object apply(String word) {
        if (word.length() == 1) return builder.stream(word);
        if (word.equals("global")) return withValues(stream()).join(builder.<String, String>globalTable("b"), (k, v) -> foreignKey(v), Oracle::pair);
        if (word.equals("leftglobal")) return withValues(stream()).leftJoin(builder.<String, String>globalTable("b"), (k, v) -> foreignKey(v), Oracle::pair);
        if (word.equals("dup")) return stack.peek();
        if (stack.peek() instanceof KStream) return apply(word, stream());
        if (stack.peek() instanceof KTable) return apply(word, table());
        return withoutTicks(((Windows) stack.pop()).fold(word.equals("final") ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate())
            .toStream((k, v) -> k.key() + "@" + k.window().start() + "-" + k.window().end()));
    }

    Object apply(String word, KStream<String, String> s) {
        return switch (word) {
            case "map" -> s.mapValues(Oracle::mark);
            case "filter" -> s.filter((k, v) -> v == null || isEven(v));
            case "flatmap" -> s.flatMapValues(v -> v == null ? Collections.<String>singletonList(null) : List.of(v.split("")));
            case "branch" -> {
                var branches = s.split(Named.as(name())).branch((k, v) -> v != null && isEven(v)).defaultBranch();
                stack.push(branches.get(name() + "1"));
                yield branches.get(name() + "0");
            }
            case "merge" -> stream().merge(s);
            case "keybykey" -> withValues(s).selectKey((k, v) -> (k == null ? "" : k) + group(v)).repartition();
            case "keyby" -> withValues(s).selectKey((k, v) -> group(v)).repartition();
            case "table" -> s.toTable(Materialized.as(name()));
            // Kafka passes the initial aggregate on as the old value of a new row. Null avoids that.
            case "fold" -> s.groupByKey().<String>aggregate(() -> null, (k, v, a) -> plus(k, v, a == null ? "" : a));
            case "window" -> windows(forWindows(s), args.get(0), args.get(1), args.get(2));
            case "session" -> sessions(forWindows(s), args.get(0), args.get(1));
            case "join", "left", "outer" -> join(word, s);
            case "versioned" -> s.toTable(Materialized.as(Stores.persistentVersionedKeyValueStore(name(), Duration.ofDays(1))));
            default -> throw new IllegalArgumentException(word);
        };
    }

    static KStream<String, String> withValues(KStream<String, String> s) { return s.filter((k, v) -> v != null); }

    // The retention keeps a window until its final result is sent, however far the time jumps.
    Windows windows(KGroupedStream<String, String> s, Duration size, Duration advance, Duration grace) {
        return emit -> s.windowedBy(TimeWindows.ofSizeAndGrace(size, grace).advanceBy(advance)).emitStrategy(emit)
            .aggregate(() -> "", Oracle::plus,
                Materialized.<String, String, WindowStore<Bytes, byte[]>>as(name()).withRetention(Duration.ofDays(1)));
    }

    // The retention keeps a session exactly as long as it is open. The default is 1 ms less.
    Windows sessions(KGroupedStream<String, String> s, Duration gap, Duration grace) {
        return emit -> s.windowedBy(SessionWindows.ofInactivityGapAndGrace(gap, grace)).emitStrategy(emit)
            .aggregate(() -> "", Oracle::plus, Oracle::merged,
                Materialized.<String, String, SessionStore<Bytes, byte[]>>as(name()).withRetention(gap.plus(grace).plusMillis(1)));
    }

    // Kafka also sends deletions of rows that its foreign-key join does not have.
    KTable<String, String> withoutEmptyDeletions(KTable<String, String> t) { return t.toStream().toTable(Materialized.as(name())).filter((k, v) -> true); }

    Object apply(String word, KTable<String, String> t) {
        return switch (word) {
            case "map" -> t.mapValues(Oracle::mark);
            case "filter" -> t.filter((k, v) -> isEven(v));
            case "changes" -> t.toStream();
            case "regroup" -> t.groupBy((k, v) -> KeyValue.pair(group(v), v)).aggregate(() -> "", Oracle::plus, Oracle::minus);
            case "lookup" -> stream().join(t, Oracle::pair);
            case "leftlookup" -> stream().leftJoin(t, Oracle::pair);
            case "join" -> table().join(t, Oracle::pair);
            case "left" -> table().leftJoin(t, Oracle::pair);
            case "outer" -> table().outerJoin(t, Oracle::pair);
            case "foreign" -> withoutEmptyDeletions(table().join(t, Oracle::foreignKey, Oracle::pair));
            case "leftforeign" -> withoutEmptyDeletions(table().leftJoin(t, Oracle::foreignKey, Oracle::pair));
            default -> throw new IllegalArgumentException(word);
        };
    }
}
