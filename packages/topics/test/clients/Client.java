import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses a server with Apache's client, and prints what it sees. Arguments: server and prefix of names. */
public class Client {
  static final StringSerializer TEXT = new StringSerializer();
  static final long WAIT_MS = 20_000;
  static String servers;

  static Map<String, Object> settings(Object... pairs) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", servers, "enable.metrics.push", "false"));
    for (int i = 0; i < pairs.length; i += 2) all.put((String) pairs[i], pairs[i + 1]);
    return all;
  }

  static KafkaProducer<String, String> producer(Object... pairs) {
    return new KafkaProducer<>(settings(pairs), TEXT, TEXT);
  }

  static KafkaConsumer<String, String> consumer(String group, String topic) {
    var consumer = new KafkaConsumer<>(settings("group.id", group, "auto.offset.reset", "earliest", "isolation.level",
        "read_committed", "enable.auto.commit", "false", "heartbeat.interval.ms", 100), new StringDeserializer(),
        new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  /** Reads until there are `count` records. */
  static List<String> read(KafkaConsumer<String, String> consumer, int count) {
    List<String> values = new ArrayList<>();
    long end = System.currentTimeMillis() + WAIT_MS;
    while (values.size() < count && System.currentTimeMillis() < end) {
      for (var record : consumer.poll(Duration.ofMillis(100))) values.add(record.value());
    }
    return values;
  }

  static void print(String name, Object value) {
    System.out.println(name + ": " + value);
  }

  public static void main(String[] arguments) throws Exception {
    servers = arguments[0];
    String topic = arguments[1];
    try (var admin = Admin.create(settings())) {
      admin.createTopics(List.of(new NewTopic(topic, 4, (short) 1), new NewTopic(topic + "-out", 1, (short) 1))).all().get();
      print("partitions", admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size());
      try {
        admin.createTopics(List.of(new NewTopic(topic, 4, (short) 1))).all().get();
      } catch (ExecutionException error) {
        print("the same topic again", error.getCause().getClass().getSimpleName());
      }
      produce(topic);
      share(topic);
      transact(topic, admin);
      admin.deleteTopics(List.of(topic)).all().get();
      print("deleted", !admin.listTopics().names().get().contains(topic));
    }
  }

  static void produce(String topic) throws Exception {
    for (String compression : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      try (var producer = producer("compression.type", compression)) {
        for (int i = 0; i < 20; i++) producer.send(new ProducerRecord<>(topic, "k" + i, compression + i));
        producer.flush();
      }
    }
    try (var consumer = consumer(topic + "-all", topic)) {
      print("read", String.join(" ", new TreeSet<>(read(consumer, 100))));
      consumer.commitSync();
      long committed = 0;
      for (var offset : consumer.committed(consumer.assignment()).values()) committed += offset.offset();
      print("committed", committed);
      var start = Map.of(new TopicPartition(topic, 0), 0L);
      print("first offset since 1970", consumer.offsetsForTimes(start).get(new TopicPartition(topic, 0)).offset());
    }
  }

  /** Two members share the partitions. One leaves, and the other takes over. */
  static void share(String topic) {
    var first = consumer(topic + "-shared", topic);
    try (var second = consumer(topic + "-shared", topic)) {
      long end = System.currentTimeMillis() + WAIT_MS;
      while (second.assignment().size() != 2 || first.assignment().size() != 2) {
        if (System.currentTimeMillis() > end) break;
        first.poll(Duration.ofMillis(50));
        second.poll(Duration.ofMillis(50));
      }
      print("shared", first.assignment().size() + " and " + second.assignment().size());
      first.close();
      while (second.assignment().size() != 4 && System.currentTimeMillis() < end) second.poll(Duration.ofMillis(50));
      print("taken over", second.assignment().size());
    }
  }

  static void transact(String topic, Admin admin) throws Exception {
    String out = topic + "-out";
    var old = producer("transactional.id", topic);
    old.initTransactions();
    for (String end : List.of("aborted", "committed")) {
      old.beginTransaction();
      old.send(new ProducerRecord<>(out, end));
      try (var consumer = consumer(topic + "-all", topic)) {
        consumer.poll(Duration.ofMillis(500));
        var offset = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(end.equals("aborted") ? 3 : 5));
        old.sendOffsetsToTransaction(offset, consumer.groupMetadata());
        if (end.equals("aborted")) old.abortTransaction();
        else old.commitTransaction();
      }
    }
    // Apache Kafka applies the offsets of a transaction after it has acknowledged the commit.
    long offset = -1;
    for (long end = System.currentTimeMillis() + WAIT_MS; offset != 5 && System.currentTimeMillis() < end; Thread.sleep(20)) {
      var offsets = admin.listConsumerGroupOffsets(topic + "-all").partitionsToOffsetAndMetadata().get();
      offset = offsets.get(new TopicPartition(topic, 0)).offset();
    }
    print("offset in a transaction", offset);
    old.beginTransaction();
    old.send(new ProducerRecord<>(out, "of a zombie")).get();
    try (var next = producer("transactional.id", topic)) {
      next.initTransactions();
      next.beginTransaction();
      next.send(new ProducerRecord<>(out, "of its successor"));
      next.commitTransaction();
    }
    try {
      old.commitTransaction();
      print("zombie", "not fenced");
    } catch (KafkaException error) {
      print("zombie", "fenced");
    }
    old.close(Duration.ofSeconds(1));
    try (var consumer = consumer(topic + "-out", out)) {
      print("read committed", read(consumer, 2));
    }
  }
}
