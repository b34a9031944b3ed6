import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses groups with `group.protocol=consumer`, and prints what it sees. Arguments: server and prefix of names. */
public class ConsumerProtocol {
  static String servers;
  static final List<String> values = new ArrayList<>();
  static final List<String> events = new ArrayList<>();

  static Map<String, Object> settings(Object... pairs) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", servers, "enable.metrics.push", "false"));
    for (int i = 0; i < pairs.length; i += 2) all.put((String) pairs[i], pairs[i + 1]);
    return all;
  }

  static KafkaConsumer<String, String> consumer(String group, Object... pairs) {
    var all = settings(pairs);
    all.putAll(Map.of("group.id", group, "group.protocol", "consumer", "auto.offset.reset", "earliest", "enable.auto.commit", "false"));
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  @SafeVarargs
  static void pollUntil(BooleanSupplier isDone, KafkaConsumer<String, String>... consumers) {
    for (long end = System.currentTimeMillis() + 40_000; !isDone.getAsBoolean(); ) {
      if (System.currentTimeMillis() > end) throw new IllegalStateException("timed out");
      for (var consumer : consumers) for (var record : consumer.poll(Duration.ofMillis(50))) values.add(record.value());
    }
  }

  static void print(String name, Object value) {
    System.out.println(name + ": " + value);
  }

  static void printError(String name, KafkaConsumer<String, String> consumer) {
    try (consumer) {
      pollUntil(() -> false, consumer);
    } catch (KafkaException error) {
      print(name, error.getClass().getSimpleName());
    }
  }

  public static void main(String[] arguments) throws Exception {
    servers = arguments[0];
    String topic = arguments[1];
    var text = new StringSerializer();
    try (var admin = Admin.create(settings()); var producer = new KafkaProducer<>(settings("transactional.id", topic), text, text)) {
      admin.createTopics(List.of(new NewTopic(topic, 4, (short) 1))).all().get();
      producer.initTransactions();
      producer.beginTransaction();
      for (int i = 0; i < 8; i++) producer.send(new ProducerRecord<>(topic, i % 4, null, "v" + i));
      producer.commitTransaction();
      rebalance(topic, admin, producer);
      restart(topic, admin);
    }
    try (var consumer = consumer(topic + "-pattern", "group.remote.assignor", "range")) {
      consumer.subscribe(new SubscriptionPattern(topic.substring(0, topic.length() - 1) + "[0-9]"));
      pollUntil(() -> !consumer.assignment().isEmpty(), consumer);
      print("by a pattern", consumer.assignment().size());
    }
    var unknown = consumer(topic + "-wrong", "group.remote.assignor", "other");
    unknown.subscribe(List.of(topic));
    printError("an unknown assignor", unknown);
    var invalid = consumer(topic + "-wrong");
    invalid.subscribe(new SubscriptionPattern("("));
    printError("an invalid pattern", invalid);
  }

  static void rebalance(String topic, Admin admin, KafkaProducer<String, String> producer) throws Exception {
    var first = consumer(topic);
    first.subscribe(List.of(topic), new ConsumerRebalanceListener() {
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (!partitions.isEmpty()) events.add("assigned " + partitions.size());
      }

      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        first.commitSync();
        events.add("revoked " + partitions.size());
      }
    });
    pollUntil(() -> values.size() >= 8, first);
    try (var second = consumer(topic)) {
      second.subscribe(List.of(topic));
      pollUntil(() -> second.assignment().size() == 2, first, second);
      print("shared", first.assignment().size() + " and " + second.assignment().size());
      var group = admin.describeConsumerGroups(List.of(topic)).all().get().get(topic);
      print("described", group.type() + " " + group.groupState() + " " + group.partitionAssignor());
      print("members", group.members().stream().map(member -> member.assignment().topicPartitions().size()).toList());
      print("listed", admin.listGroups().all().get().stream().filter(one -> one.groupId().equals(topic)).map(one -> one.type()).toList());
      first.close();
      pollUntil(() -> second.assignment().size() == 4, second);
      print("events of the first", events);
      admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(6))).all().get();
      pollUntil(() -> second.assignment().size() == 6, second);
      print("read", values.size() + " " + new TreeSet<>(values));
      var place = new TopicPartition(topic, 5);
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(Map.of(place, new OffsetAndMetadata(0, "in a transaction")), second.groupMetadata());
      producer.commitTransaction();
      print("committed", second.committed(java.util.Set.of(place)).get(place).metadata());
    }
    print("at the end", admin.describeConsumerGroups(List.of(topic)).all().get().get(topic).groupState());
    admin.deleteConsumerGroups(List.of(topic)).all().get();
  }

  /** A static member keeps its partitions while it is away. */
  static void restart(String topic, Admin admin) throws Exception {
    String group = topic + "-static";
    for (int run = 0; run < 2; run++) {
      try (var consumer = consumer(group, "group.instance.id", "one")) {
        consumer.subscribe(List.of(topic));
        pollUntil(() -> consumer.assignment().size() == 6, consumer);
        var twin = consumer(group, "group.instance.id", "one");
        twin.subscribe(List.of(topic));
        printError("a twin", twin);
      }
      var members = admin.describeConsumerGroups(List.of(group)).all().get().get(group).members();
      print("away", members.stream().map(member -> member.memberEpoch() + " " + member.assignment().topicPartitions().size()).toList());
    }
  }
}
