package tutti.spark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.spark.api.java.JavaSparkContext;

/** Finds out the platform of an executor, and whether a command runs there. */
final class Probe {
  static void run(JavaSparkContext context, String[] command, ObjectNode response) throws IOException {
    String found = context.parallelize(List.of(0), 1).map(ignored -> onExecutor(command)).collect().get(0);
    response.setAll((ObjectNode) Message.parse(found));
    response.put("speculates", context.getConf().getBoolean("spark.speculation", false));
  }

  private static String onExecutor(String[] command) throws IOException, InterruptedException {
    File maps = new File("/proc/self/maps");
    ObjectNode found = Message.object()
        .put("os", System.getProperty("os.name"))
        .put("cpu", System.getProperty("os.arch"))
        .put("hasMusl", maps.exists() && Files.readString(maps.toPath(), StandardCharsets.ISO_8859_1).contains("/ld-musl"));
    try {
      Process process = new ProcessBuilder(command).directory(Store.sessionFolder()).redirectErrorStream(true).start();
      try {
        boolean hasEnded = process.waitFor(60, TimeUnit.SECONDS);
        InputStream output = process.getInputStream();
        String text = new String(output.readNBytes(Math.min(output.available(), 1000)), StandardCharsets.UTF_8);
        found.put("output", hasEnded ? text : "it did not end within a minute");
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException | SecurityException error) {
      found.put("output", error.getMessage());
    }
    return found.toString();
  }
}
