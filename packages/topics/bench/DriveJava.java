import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends and reads records with Apache's Java client. open-drivers.ts describes the works, the input and the output. */
public class DriveJava {
  static final byte[] VALUE = "x".repeat(100).getBytes();
  static final Map<String, KafkaProducer<byte[], byte[]>> producers = new HashMap<>();
  static final Map<String, KafkaConsumer<byte[], byte[]>> consumers = new HashMap<>();

  static KafkaProducer<byte[], byte[]> producerOf(String server, int lingerMs) {
    Map<String, Object> settings = Map.of("bootstrap.servers", server, "linger.ms", lingerMs);
    return producers.computeIfAbsent(
        server + " " + lingerMs,
        key -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
  }

  static KafkaConsumer<byte[], byte[]> consumerOf(String server, String topic) {
    return consumers.computeIfAbsent(server + " " + topic, key -> {
      Map<String, Object> settings = Map.of("bootstrap.servers", server, "auto.offset.reset", "earliest");
      var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      return consumer;
    });
  }

  static int poll(KafkaConsumer<byte[], byte[]> consumer) {
    int count = consumer.poll(Duration.ofSeconds(30)).count();
    if (count == 0) throw new IllegalStateException("no records arrive");
    return count;
  }

  static long[] produce(String server, String topic, int count) {
    var producer = producerOf(server, 5);
    var record = new ProducerRecord<byte[], byte[]>(topic, 0, null, VALUE);
    long[] latencies = new long[count / 100];
    for (int index = 0; index < latencies.length; index++) {
      int sample = index;
      long start = System.nanoTime();
      producer.send(record, (stored, error) -> latencies[sample] = error == null ? System.nanoTime() - start : -1);
      for (int other = 1; other < 100; other++) producer.send(record);
    }
    producer.flush();
    return latencies;
  }

  static long[] send(String server, String topic, int count, Runnable afterEach) throws Exception {
    var producer = producerOf(server, 0);
    long[] latencies = new long[count];
    for (int index = 0; index < count; index++) {
      long start = System.nanoTime();
      producer.send(new ProducerRecord<>(topic, 0, null, VALUE)).get();
      afterEach.run();
      latencies[index] = System.nanoTime() - start;
    }
    return latencies;
  }

  static long[] consume(String server, String topic, int count) {
    var consumer = consumerOf(server, topic);
    consumer.seek(new TopicPartition(topic, 0), 0);
    long[] latencies = new long[count / 10_000];
    int received = 0;
    for (int index = 0; index < latencies.length; index++) {
      long start = System.nanoTime();
      while (received < (index + 1) * 10_000) received += poll(consumer);
      latencies[index] = System.nanoTime() - start;
    }
    return latencies;
  }

  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ");
      String server = words[1];
      String topic = words[2];
      int count = Integer.parseInt(words[3]);
      long[] latencies = switch (words[0]) {
        case "produce" -> produce(server, topic, count);
        case "send" -> send(server, topic, count, () -> {});
        case "consume" -> consume(server, topic, count);
        case "deliver" -> send(server, topic, count, () -> poll(consumerOf(server, topic)));
        default -> throw new IllegalArgumentException(line);
      };
      System.out.println(Arrays.toString(latencies));
    }
  }
}
