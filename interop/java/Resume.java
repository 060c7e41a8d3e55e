import java.lang.reflect.Field;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * One process writes a transaction and another commits it, as a Flink job does after a checkpoint. The
 * producer has no API for that, so its state is set by reflection.
 *
 * <p>Resume write ADDR ID TOPIC VALUE: prints producer id and epoch, and leaves the transaction open.
 * <p>Resume commit ADDR ID PRODUCER EPOCH: prints "committed", or the name of the exception.
 */
public class Resume {
    public static void main(String[] args) throws Exception {
        var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[1], "transactional.id", args[2], "transaction.timeout.ms", 900000),
            new StringSerializer(), new StringSerializer());
        Object manager = field(producer, "transactionManager").get(producer);
        if (args[0].equals("write")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(args[3], args[4])).get();
            Object id = field(manager, "producerIdAndEpoch").get(manager);
            System.out.println(field(id, "producerId").get(id) + " " + field(id, "epoch").get(id));
        } else {
            resume(manager, Long.parseLong(args[3]), Short.parseShort(args[4]));
            try {
                producer.commitTransaction();
                System.out.println("committed");
            } catch (KafkaException e) {
                System.out.println(e.getClass().getSimpleName());
            }
        }
        Runtime.getRuntime().halt(0); // close would abort the transaction
    }

    static void resume(Object manager, long id, short epoch) throws Exception {
        synchronized (manager) {
            Field producer = field(manager, "producerIdAndEpoch"), state = field(manager, "currentState");
            producer.set(manager, producer.getType().getConstructor(long.class, short.class).newInstance(id, epoch));
            for (Object value : state.getType().getEnumConstants()) {
                if (value.toString().equals("IN_TRANSACTION")) {
                    state.set(manager, value);
                }
            }
            field(manager, "transactionStarted").set(manager, true);
        }
    }

    static Field field(Object of, String name) throws Exception {
        Field f = of.getClass().getDeclaredField(name);
        f.setAccessible(true);
        return f;
    }
}
