package tutti.spark;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.apache.spark.TaskContext;

/** A reusable Node.js process. Clients never share one, because the command has their id. */
final class NodeProcess {
  private static final ConcurrentLinkedDeque<NodeProcess> IDLE = new ConcurrentLinkedDeque<>();
  /** An idle process then gets five seconds to dispose its values, so it is gone after 30. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(24);
  private static final long DISPOSE_MS = 5500;
  private static final int TAIL_CHARACTERS = 8000;

  private final String[] command;
  private final File folder = Store.sessionFolder();
  private final Process process;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final Thread logger;
  /** The end of the output since the start of the task. */
  private volatile String tail = "";
  /** null: idle. */
  private TaskContext task;
  private long releasedAtNanos;

  static NodeProcess acquire(String[] command, TaskContext task) {
    for (NodeProcess node : IDLE) {
      if (Arrays.equals(node.command, command) && node.take(task)) return node;
    }
    try {
      return new NodeProcess(command, task);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private NodeProcess(String[] command, TaskContext task) throws IOException {
    this.command = command;
    this.task = task;
    process = new ProcessBuilder(command).directory(folder).start();
    in = new DataInputStream(process.getInputStream());
    out = new DataOutputStream(process.getOutputStream());
    logger = start("tutti-node-log", this::log);
    start("tutti-node-watchdog", this::watch);
  }

  Message read() {
    try {
      return Message.read(in);
    } catch (IOException error) {
      throw exited();
    }
  }

  void write(Message message) {
    try {
      message.write(out);
    } catch (IOException error) {
      throw exited();
    }
  }

  synchronized void release() {
    releasedAtNanos = System.nanoTime();
    task = null;
    IDLE.addFirst(this);
  }

  void kill() {
    List<ProcessHandle> children = process.descendants().toList();
    // Process.destroyForcibly also closes the streams, and so would wait for a blocked writer.
    process.toHandle().destroyForcibly();
    for (ProcessHandle child : children) child.destroyForcibly();
  }

  private synchronized boolean take(TaskContext next) {
    if (!IDLE.remove(this) || !process.isAlive()) return false;
    task = next;
    tail = "";
    return true;
  }

  /** Kills the process of a canceled task, because an interrupt does not end a read from a pipe. */
  private void watch() {
    try {
      while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
        synchronized (this) {
          if (task != null && task.isInterrupted()) kill();
          if (task != null || System.nanoTime() - releasedAtNanos < IDLE_NANOS || !IDLE.remove(this)) continue;
        }
        out.close();
        if (!process.waitFor(DISPOSE_MS, TimeUnit.MILLISECONDS)) kill();
      }
    } catch (InterruptedException | IOException error) {
      kill();
    }
    IDLE.remove(this);
    new File(folder, "tutti-" + process.pid() + ".scratch").delete();
  }

  private void log() {
    byte[] buffer = new byte[8192];
    try (InputStream output = process.getErrorStream()) {
      for (int count; (count = output.read(buffer)) >= 0; ) {
        System.err.write(buffer, 0, count);
        System.err.flush();
        String text = tail + new String(buffer, 0, count, StandardCharsets.UTF_8);
        tail = text.substring(Math.max(0, text.length() - TAIL_CHARACTERS));
      }
    } catch (IOException error) {
      tail += "\n" + error;
    }
  }

  private RuntimeException exited() {
    try {
      if (!process.waitFor(5, TimeUnit.SECONDS)) kill();
      int status = process.waitFor();
      logger.join(1000);
      String output = Base64.getEncoder().encodeToString(tail.getBytes(StandardCharsets.UTF_8));
      return new RuntimeException("Node.js exited with status " + status + "\ntutti-output " + output);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return new RuntimeException(error);
    }
  }

  private static Thread start(String name, Runnable work) {
    Thread thread = new Thread(null, work, name, 0, false);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
