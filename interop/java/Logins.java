import java.io.FileReader;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** DIR MECHANISM@ADDR...: see security_clients_test.go. */
public class Logins {
    public static void main(String[] args) throws Exception {
        for (int i = 1; i < args.length; i++) {
            String[] target = args[i].split("@");
            Properties p = new Properties();
            p.load(new FileReader(args[0] + "/" + target[0] + ".properties"));
            p.put("bootstrap.servers", target[1]);
            p.put("linger.ms", "100");
            try (var producer = new KafkaProducer<>(p, new StringSerializer(), new StringSerializer())) {
                for (int n = target[0].equals("PLAIN") ? 60 : 1; n > 0; n--) {
                    producer.send(new ProducerRecord<>("logins", "java")).get();
                }
                System.out.println("ok");
            } catch (Throwable e) {
                while (e.getCause() != null) {
                    e = e.getCause();
                }
                System.out.println(e);
            }
        }
    }
}
