import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends a record for each line of a file. `check-logins.ts` describes the arguments. */
public class Login {
  public static void main(String[] arguments) throws Exception {
    for (String line : Files.readAllLines(Path.of(arguments[0]))) {
      String[] fields = line.split("\t", -1);
      String name = fields[0], mechanism = fields[2], password = fields[3], ca = fields[4], identity = fields[5];
      Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", fields[1], "max.block.ms", 15_000));
      settings.put("security.protocol", (mechanism.isEmpty() ? "" : "SASL_") + (ca.isEmpty() ? "PLAINTEXT" : "SSL"));
      if (!ca.isEmpty()) settings.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", ca));
      if (!identity.isEmpty()) settings.putAll(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", identity));
      if (!mechanism.isEmpty()) {
        String module = "org.apache.kafka.common.security." + (mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram") + "LoginModule";
        settings.put("sasl.mechanism", mechanism);
        settings.put("sasl.jaas.config", module + " required username=\"ada\" password=\"" + password + "\";");
      }
      var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      try {
        producer.send(new ProducerRecord<>(arguments[1], name)).get();
        System.out.println("stored");
      } catch (Exception error) {
        System.out.println("rejected " + String.valueOf(error.getCause() == null ? error : error.getCause()).replace('\n', ' '));
      }
      producer.close(Duration.ZERO);
    }
  }
}
