package tutti.spark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Closeable;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.apache.spark.sql.SparkSession;

/** Serves the requests of cluster-files.ts from the cluster's storage, with the cluster's settings and credentials. */
final class HadoopFiles implements AutoCloseable {
  /** Executors have other working directories than the driver. */
  private static final String DIRECTORY = "tutti.driver.directory";
  private final Configuration settings;
  /** Open files, by name. */
  private final Map<String, Closeable> streams = new HashMap<>();

  HadoopFiles(Configuration settings) {
    this.settings = settings;
  }

  static Configuration settingsOf(SparkSession spark) {
    Configuration settings = spark.sessionState().newHadoopConf();
    settings.set(DIRECTORY, new File("").getAbsolutePath());
    return settings;
  }

  Message handle(Message request) {
    ObjectNode response = Message.object();
    try {
      return new Message(response, perform(request, response));
    } catch (IOException | IllegalArgumentException error) {
      return new Message(Message.object().put("error", error.getClass().getSimpleName()).put("message", error.getMessage()));
    }
  }

  private byte[] perform(Message request, ObjectNode response) throws IOException {
    String name = request.text("name");
    Path path = pathOf(name);
    FileSystem files = path.getFileSystem(settings);
    // Local files get no checksum files beside them.
    if (files instanceof LocalFileSystem local) files = local.getRaw();
    switch (request.text("operation")) {
      case "look" -> describe(files.getFileStatus(path), response);
      case "list" -> {
        ArrayNode entries = response.putArray("entries");
        for (FileStatus status : files.listStatus(path)) describe(status, entries.addObject().put("name", status.getPath().getName()));
      }
      case "read" -> {
        if (!streams.containsKey(name)) streams.put(name, files.open(path));
        FSDataInputStream stream = (FSDataInputStream) streams.get(name);
        try {
          stream.seek(request.json().get("position").asLong());
        } catch (EOFException afterEnd) {
          return Message.NO_BYTES;
        }
        return stream.readNBytes(request.integer("length"));
      }
      case "append", "finish" -> {
        if (!streams.containsKey(name)) streams.put(name, files.create(path, !request.json().has("isExclusive")));
        ((OutputStream) streams.get(name)).write(request.bytes());
        if (request.text("operation").equals("finish")) streams.remove(name).close();
      }
      case "makeDirectory" -> check(files.mkdirs(path));
      case "rename" -> {
        Map<Path, Path> moves = new HashMap<>();
        for (JsonNode move : request.json().get("moves")) moves.put(pathOf(move.get("from").asText()), pathOf(move.get("to").asText()));
        Swap.renameAll(files, moves);
      }
      case "swap" -> new Swap(files, path).run(pathOf(request.text("from")), request.integer("depth"));
      case "remove" -> check(files.delete(path, true) || !files.exists(path));
      default -> throw new IllegalStateException("unknown operation " + request.text("operation"));
    }
    return Message.NO_BYTES;
  }

  @Override
  public void close() {
    IOUtils.closeStreams(streams.values().toArray(Closeable[]::new));
  }

  private Path pathOf(String name) throws IOException {
    Path path = new Path(name);
    return !path.isAbsolute() && path.getFileSystem(settings) instanceof LocalFileSystem ? new Path(settings.get(DIRECTORY), path) : path;
  }

  private static void describe(FileStatus status, ObjectNode json) {
    json.put("kind", status.isDirectory() ? "directory" : "file").put("bytes", status.getLen()).put("modifiedMs", status.getModificationTime());
  }

  static void check(boolean hasSucceeded) throws IOException {
    if (!hasSucceeded) throw new IOException("the storage rejected the operation; check the permissions of Spark's user");
  }
}
