import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/**
 * Clients that keep running while the brokers are exchanged: Adoption ADDR SASL_ADDR DIR.
 *
 * <p>Round N begins when the file DIR/N exists. It checks that the cluster has all that it had after the previous
 * round, adds more of everything, and prints "round N ok". Any difference ends the process.
 */
public class Adoption {
    static final int LONG_MS = 900_000;
    static final Duration POLL = Duration.ofMillis(500);
    static final AtomicInteger sent = new AtomicInteger();
    static final Map<String, AtomicInteger> received = new HashMap<>();
    static String addr, saslAddr;
    static Admin admin;
    static KafkaProducer<String, String> producer, transactional;

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        addr = args[0];
        saslAddr = args[1];
        admin = Admin.create(settings());
        create("live", List.of(1, 2, 3), Map.of());
        create("queue", List.of(2, 3, 1), Map.of());
        create("orders", List.of(3, 1, 2), Map.of("cleanup.policy", "delete"));
        create("table", List.of(1, 2, 3), Map.of("cleanup.policy", "compact"));
        set(ConfigResource.Type.GROUP, "workers", "share.auto.offset.reset", "earliest");
        producer = new KafkaProducer<>(settings());
        transactional = new KafkaProducer<>(settings("transactional.id", "t", "transaction.timeout.ms", LONG_MS));
        transactional.initTransactions();
        startLiveClients();
        Set<String> before = null;
        for (int round = 0; ; round++) {
            while (!Files.exists(Path.of(args[2], "" + round))) Thread.sleep(200);
            await("all replicas are in sync", Adoption::isInSync);
            if (round > 0) {
                expect(before);
                copyCompacted("was-compacted-" + (round - 1));
                transactional.commitTransaction();
            }
            addSettings(round);
            addRecords(round);
            consumeQueue(round);
            int target = sent.get() + 1;
            await("the groups read on", () -> received.values().stream().allMatch(n -> n.get() >= target));
            before = describe();
            System.out.println("round " + round + " ok: " + before.size() + " facts, " + target + " live records");
        }
    }

    static Map<String, Object> settings(Object... more) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", addr, "auto.offset.reset", "earliest",
            "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class,
            "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class,
            "delivery.timeout.ms", LONG_MS, "max.block.ms", LONG_MS, "default.api.timeout.ms", LONG_MS));
        for (int i = 0; i < more.length; i += 2) all.put((String) more[i], more[i + 1]);
        return all;
    }

    static void check(boolean holds, String problem) {
        if (!holds) throw new AssertionError(problem);
    }

    static void await(String condition, Callable<Boolean> holds) throws Exception {
        System.err.println("waiting until " + condition);
        while (!holds.call()) Thread.sleep(1000);
    }

    static void inBackground(Callable<Void> job) {
        new Thread(() -> {
            try {
                job.call();
            } catch (Exception e) {
                throw new RuntimeException(e);
            }
        }).start();
    }

    /** An idempotent producer writes its own offsets, and a group of each protocol reads them. */
    static void startLiveClients() {
        inBackground(() -> {
            for (; ; sent.incrementAndGet(), Thread.sleep(500)) {
                long offset = producer.send(new ProducerRecord<>("live", "" + sent.get())).get().offset();
                check(offset == sent.get(), "record " + sent + " got offset " + offset);
            }
        });
        for (String protocol : List.of("classic", "consumer")) {
            AtomicInteger next = new AtomicInteger();
            received.put(protocol, next);
            inBackground(() -> {
                var c = new KafkaConsumer<String, String>(settings("group.id", protocol, "group.protocol", protocol));
                c.subscribe(List.of("live"));
                while (true) {
                    for (var r : c.poll(POLL)) {
                        check(r.value().equals("" + r.offset()) && r.offset() <= next.get(), "after " + next + ": " + r);
                        next.set(Math.max(next.get(), (int) r.offset() + 1));
                    }
                }
            });
        }
    }

    static void create(String topic, List<Integer> replicas, Map<String, String> configs) throws Exception {
        var all = new HashMap<>(configs);
        if (!all.isEmpty()) all.put("internal.segment.bytes", "1024");
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(all))).all().get();
    }

    static void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        var op = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(op))).all().get();
    }

    static void addSettings(int round) throws Exception {
        String user = "user" + round;
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, "secret"))).all().get();
        admin.createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, user, PatternType.PREFIXED),
            new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW)))).all().get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", user)),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6 + round))))).all().get();
        set(ConfigResource.Type.BROKER, "", "log.retention.ms", "10000000" + round);
        create("deleted", List.of(1, 2, 3), Map.of());
        admin.deleteTopics(List.of("deleted")).all().get();
        var offset = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(round, "round " + round));
        admin.alterConsumerGroupOffsets("stopped", offset).all().get();
        for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
            set(ConfigResource.Type.TOPIC, topic, "segment.ms", "10000");
        }
    }

    static void addRecords(int round) throws Exception {
        String compacted = "was-compacted-" + round;
        // A second replica could be compacted less, and would show older values as the next leader.
        create(compacted, List.of(1), Map.of("cleanup.policy", "compact"));
        create("empty-" + round, List.of(1, 2, 3), Map.of());
        if (round > 0) producer.send(new ProducerRecord<>("empty-" + (round - 1), "first")).get();
        for (int i = 0; i < 30; i++) {
            String key = i % 11 == 2 ? round + "." + i : "often", value = ("" + round + i).repeat(50);
            producer.send(new ProducerRecord<>("table", key, value));
            producer.send(new ProducerRecord<>(compacted, key, value)).get();
        }
        for (String outcome : List.of("aborted", "committed", "open")) {
            transactional.beginTransaction();
            transactional.send(new ProducerRecord<>("table", outcome + round, outcome));
            transactional.send(new ProducerRecord<>("orders", outcome + round, outcome)).get();
            var offset = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(round, outcome));
            transactional.sendOffsetsToTransaction(offset, new ConsumerGroupMetadata("copier"));
            transactional.flush();
            if (outcome.equals("aborted")) transactional.abortTransaction();
            if (outcome.equals("committed")) transactional.commitTransaction();
        }
        await("the cleaner has run", () -> read(compacted, "read_uncommitted").size() < 10);
        set(ConfigResource.Type.TOPIC, compacted, "cleanup.policy", "delete");
        await("the leader has the new policy", () -> deleteFirstRecord(compacted));
        int committed = read("orders", "read_committed").size();
        check(committed == 2 * round + 1, committed + " committed records");
    }

    static boolean deleteFirstRecord(String topic) throws Exception {
        try {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1))).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof org.apache.kafka.common.errors.PolicyViolationException) return false;
            throw e;
        }
    }

    /** Node 3 copies a log that the other kind of broker has compacted, and serves it. */
    static void copyCompacted(String topic) throws Exception {
        String before = read(topic, "read_uncommitted").toString();
        var target = Optional.of(new NewPartitionReassignment(List.of(3)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target)).all().get();
        await("the log is copied", () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        check(read(topic, "read_uncommitted").toString().equals(before), "the copy of " + topic + " differs");
    }

    /** A share group gets only the records that it has not acknowledged in earlier rounds. */
    static void consumeQueue(int round) throws Exception {
        for (int i = 0; i < 3; i++) producer.send(new ProducerRecord<>("queue", "" + round)).get();
        var settings = settings("group.id", "workers");
        settings.remove("auto.offset.reset");
        System.err.println("waiting for the share group");
        try (var c = new KafkaShareConsumer<String, String>(settings)) {
            c.subscribe(List.of("queue"));
            for (int count = 0; count < 3; ) {
                for (var r : c.poll(POLL)) {
                    check(r.value().equals("" + round), "delivered again: " + r);
                    count++;
                }
            }
            c.commitSync().values().forEach(error -> check(error.isEmpty(), "acknowledgement: " + error));
        }
    }

    static List<ConsumerRecord<String, String>> read(String topic, String isolation) {
        var all = new ArrayList<ConsumerRecord<String, String>>();
        var p = new TopicPartition(topic, 0);
        try (var c = new KafkaConsumer<String, String>(settings("isolation.level", isolation, "fetch.max.wait.ms", 50))) {
            c.assign(List.of(p));
            for (long end = c.endOffsets(List.of(p)).get(p); c.position(p) < end; ) c.poll(POLL).forEach(all::add);
        }
        return all;
    }

    static Collection<TopicDescription> topics() throws Exception {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        return admin.describeTopics(names).allTopicNames().get().values();
    }

    static boolean isInSync() throws Exception {
        try {
            return topics().stream().flatMap(t -> t.partitions().stream())
                .allMatch(p -> p.leader() != null && p.isr().size() == p.replicas().size());
        } catch (ExecutionException e) {
            System.err.println(e); // a broker does not know a new topic yet
            return false;
        }
    }

    static void expect(Set<String> before) throws Exception {
        Set<String> now = describe(), lost = new TreeSet<>(before);
        lost.removeAll(now);
        now.removeAll(before);
        check(lost.isEmpty() && now.isEmpty(), "lost: " + lost + "\nnew: " + now);
    }

    /** Returns every record, offset and setting, except for those that the live clients change. */
    static Set<String> describe() throws Exception {
        Set<String> all = new TreeSet<>(Set.of(admin.describeCluster().clusterId().get()));
        var resources = new ArrayList<>(List.of(new ConfigResource(ConfigResource.Type.BROKER, ""),
            new ConfigResource(ConfigResource.Type.GROUP, "workers")));
        for (var t : topics()) {
            resources.add(new ConfigResource(ConfigResource.Type.TOPIC, t.name()));
            all.add(t.name() + t.topicId() + t.partitions().stream().map(p -> p.replicas()).toList());
            if (!t.name().startsWith("__") && !t.name().equals("live")) describeRecords(t.name(), all);
        }
        admin.describeConfigs(resources).all().get().forEach((resource, config) -> config.entries().stream()
            .filter(e -> e.source().name().startsWith("DYNAMIC"))
            .forEach(e -> all.add(resource.name() + " " + e.name() + "=" + e.value())));
        admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> all.add("" + acl));
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().forEach((e, q) -> all.add(e + "" + q));
        for (var user : admin.describeUserScramCredentials().all().get().values()) {
            String login = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\""
                + user.name() + "\" password=\"secret\";";
            try (Admin a = Admin.create(settings("bootstrap.servers", saslAddr, "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", login))) {
                all.add(user + a.describeCluster().clusterId().get());
            }
        }
        for (String group : List.of("stopped", "copier")) {
            all.add(group + admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
        }
        var members = admin.describeConsumerGroups(List.of("consumer")).all().get().get("consumer").members();
        members.forEach(m -> check(m.upgraded().orElse(false), "not of the consumer protocol: " + m));
        var t = admin.describeTransactions(List.of("t")).description("t").get();
        all.add(t.state() + " " + t.producerId() + " " + t.producerEpoch() + " " + t.transactionStartTimeMs());
        all.add("" + admin.describeProducers(List.of(new TopicPartition("orders", 0))).all().get());
        return all;
    }

    static void describeRecords(String topic, Set<String> all) throws Exception {
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
            var records = new HashMap<Object, String>();
            boolean isCompacted = topic.equals("table"); // the cleaner may remove all but the last committed values
            if (isCompacted && isolation.equals("read_uncommitted")) continue;
            read(topic, isolation).forEach(r -> records.put(isCompacted ? r.key() : r.offset(), isolation + r));
            all.addAll(records.values());
        }
        var p = new TopicPartition(topic, 0);
        for (var spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.maxTimestamp())) {
            long offset = admin.listOffsets(Map.of(p, spec)).partitionResult(p).get().offset();
            all.add(p + " " + spec.getClass().getSimpleName() + " " + offset);
        }
    }
}
