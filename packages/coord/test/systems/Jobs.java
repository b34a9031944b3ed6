import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Runs a job each second, and prints its result. */
public class Jobs {
  public static void main(String[] args) throws Exception {
    JavaSparkContext spark = new JavaSparkContext(new SparkConf().setAppName("jobs"));
    for (;; Thread.sleep(1000)) {
      System.out.println("sum " + spark.parallelize(List.of(1, 2, 3, 4), 2).map(n -> n * n).reduce(Integer::sum));
    }
  }
}
