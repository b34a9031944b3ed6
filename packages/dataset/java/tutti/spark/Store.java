package tutti.spark;

import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.spark.rdd.RDD;

/**
 * The objects that clients keep on Spark's driver, by random ids: RDDs, broadcasts, reports and pipes.
 *
 * A thread owns them, because Spark replaces the session's class loader, and so all static fields, whenever a jar is added. For the same
 * reason, values are only ever cast to classes of Spark and Java. The thread frees them when Spark has deleted the session's files.
 */
final class Store extends Thread implements Supplier<Map<String, Object>> {
  private static final File JAR = jarFile();
  private static final String NAME = "tutti-store " + JAR;
  private static Map<String, Object> found;

  private final Map<String, Object> objects = new ConcurrentHashMap<>();

  private Store() {
    super(null, null, NAME, 0, false);
    setDaemon(true);
  }

  static void put(String id, Object value) {
    objects().put(id, value);
  }

  @SuppressWarnings("unchecked")
  static <T> T find(String id) {
    return (T) objects().get(id);
  }

  static <T> T require(String id) {
    T value = find(id);
    if (value == null) throw new IllegalStateException("tutti-released " + id);
    return value;
  }

  /** Spark's cleaner frees broadcasts and shuffles once no lineage refers to them. */
  static void release(String id) {
    if (objects().remove(id) instanceof RDD<?> rdd && rdd.getStorageLevel().isValid()) rdd.unpersist(false);
  }

  @Override
  public Map<String, Object> get() {
    return objects;
  }

  @Override
  public void run() {
    while (JAR.exists()) LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(5));
    for (String id : objects.keySet()) release(id);
  }

  @SuppressWarnings("unchecked")
  private static synchronized Map<String, Object> objects() {
    if (found != null) return found;
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals(NAME)) return found = ((Supplier<Map<String, Object>>) thread).get();
    }
    Store store = new Store();
    store.start();
    return found = store.objects;
  }

  /**
   * Returns the folder with the archives of the current task's session, which is that of the session's copy of the jar.
   *
   * This class may come from another copy, one folder higher. A job without a session, as a stream of Delta runs one, adds the jars of
   * all sessions to the executor's parent class loader.
   */
  static File sessionFolder() {
    try {
      for (URL copy : Collections.list(Thread.currentThread().getContextClassLoader().getResources("tutti/spark/Store.class"))) {
        if (!copy.toString().startsWith("jar:file:")) continue;
        File folder = new File(((JarURLConnection) copy.openConnection()).getJarFileURL().toURI()).getCanonicalFile().getParentFile();
        if (JAR.getParentFile().getCanonicalFile().equals(folder.getParentFile())) return folder;
      }
      return JAR.getParentFile();
    } catch (IOException | URISyntaxException error) {
      throw new IllegalStateException(error);
    }
  }

  private static File jarFile() {
    try {
      return new File(Store.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException error) {
      throw new IllegalStateException(error);
    }
  }
}
