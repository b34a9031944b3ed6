import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** The program of topic-relay.ts in Kafka Streams: `TopicRelay.java SERVERS FROM TO DIRECTORY`. Other settings are the defaults. */
public class TopicRelay {
  public static void main(String[] args) {
    var builder = new StreamsBuilder();
    builder.stream(args[1], Consumed.with(Serdes.String(), Serdes.String())).filter((key, value) -> !value.isEmpty()).to(args[2]);
    var settings = new Properties();
    settings.putAll(Map.of("application.id", "relay", "bootstrap.servers", args[0], "state.dir", args[3], "processing.guarantee", "exactly_once_v2"));
    new KafkaStreams(builder.build(), settings).start();
  }
}
