package tutti.spark;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;

/** Replaces the files of an output by those that overwrite-files.ts has staged. It removes all old files before it moves a new one. */
final class Swap {
  private static final String SUCCESS = "_SUCCESS";
  /** The name of a staging directory has the time at which its write began. */
  private static final Pattern STAGING = Pattern.compile("_tutti-(\\d{13})-.*");
  private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(7);
  private static final int THREAD_COUNT = 16;

  private final FileSystem files;
  private final Path output;
  private final List<Path> old = new ArrayList<>();
  private final Map<Path, Path> moves = new HashMap<>();

  Swap(FileSystem files, Path output) {
    this.files = files;
    this.output = output;
  }

  /** With a depth, it replaces only the partitions of that many levels that are staged. */
  void run(Path staged, int depth) throws IOException {
    // Sessions have their own classes, but share interned strings.
    synchronized (("tutti-swap " + files.makeQualified(output)).intern()) {
      Path marker = new Path(output, SUCCESS);
      boolean isMarked = files.exists(new Path(staged, SUCCESS));
      plan(staged, output, depth);
      if (files.exists(marker)) HadoopFiles.check(files.delete(marker, false));
      inParallel(old, path -> HadoopFiles.check(files.delete(path, true) || !files.exists(path)));
      inParallel(moves.values().stream().map(Path::getParent).distinct().toList(), path -> HadoopFiles.check(files.mkdirs(path)));
      renameAll(files, moves);
      if (isMarked) files.create(marker).close();
    }
    // Spark remembers the files of the tables that the session has read.
    SparkSession.active().sessionState().catalog().invalidateAllCachedTables();
    SparkSession.active().catalog().refreshByPath(output.toString());
  }

  static void renameAll(FileSystem files, Map<Path, Path> moves) throws IOException {
    inParallel(moves.keySet(), source -> {
      Path target = moves.get(source);
      // Hadoop would move the source into an existing directory.
      if (files.exists(target)) throw new FileAlreadyExistsException(target + " already exists");
      HadoopFiles.check(files.rename(source, target));
    });
  }

  private void plan(Path source, Path target, int depth) throws IOException {
    for (FileStatus status : files.listStatus(source)) {
      String name = status.getPath().getName();
      // Some object stores list removed directories for a while, such as `_temporary`. So only files are moved.
      if (depth <= 0 && status.isFile() && !name.equals(SUCCESS)) moves.put(status.getPath(), new Path(target, name));
      else if (status.isDirectory() && name.contains("=")) plan(status.getPath(), new Path(target, name), depth - 1);
    }
    if (depth != 0 || !files.exists(target)) return;
    for (FileStatus status : files.listStatus(target)) {
      Matcher staging = STAGING.matcher(status.getPath().getName());
      boolean isInUse = staging.matches()
          && (staging.group().equals(source.getParent().getName()) || System.currentTimeMillis() - Long.parseLong(staging.group(1)) < ABANDONED_MS);
      if (!isInUse) old.add(status.getPath());
    }
  }

  private interface Step {
    void apply(Path path) throws IOException;
  }

  /** An object store copies a file to rename it. */
  private static void inParallel(Iterable<Path> paths, Step step) throws IOException {
    List<Callable<Void>> calls = new ArrayList<>();
    for (Path path : paths) {
      calls.add(() -> {
        step.apply(path);
        return null;
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(THREAD_COUNT);
    try {
      for (Future<Void> result : threads.invokeAll(calls)) result.get();
    } catch (ExecutionException error) {
      throw error.getCause() instanceof IOException cause ? cause : new IOException(error.getCause());
    } catch (InterruptedException error) {
      throw new InterruptedIOException("the operation was canceled");
    } finally {
      threads.shutdown();
    }
  }
}
