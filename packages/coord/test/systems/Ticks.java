import java.nio.file.*;
import java.util.Map;
import org.apache.storm.*;
import org.apache.storm.spout.SpoutOutputCollector;
import org.apache.storm.task.TopologyContext;
import org.apache.storm.topology.*;
import org.apache.storm.topology.base.BaseRichSpout;
import org.apache.storm.utils.Utils;

/** A topology whose worker appends its process id to a file each second. */
public class Ticks extends BaseRichSpout {
  String file;
  public void open(Map<String, Object> conf, TopologyContext context, SpoutOutputCollector out) {}
  public void declareOutputFields(OutputFieldsDeclarer declarer) {}
  public void nextTuple() {
    Utils.sleep(1000);
    try {
      Files.writeString(Path.of(file), ProcessHandle.current().pid() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (java.io.IOException e) { throw new RuntimeException(e); }
  }
  public static void main(String[] args) throws Exception {
    Ticks spout = new Ticks();
    spout.file = args[0];
    TopologyBuilder builder = new TopologyBuilder();
    builder.setSpout("ticks", spout);
    StormSubmitter.submitTopology("ticks", new Config(), builder.createTopology());
    System.exit(0);
  }
}
