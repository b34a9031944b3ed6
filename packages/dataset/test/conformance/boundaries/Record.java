import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.*;
import org.apache.spark.sql.types.*;
import org.apache.spark.unsafe.types.CalendarInterval;
import scala.jdk.javaapi.CollectionConverters;

/** Reads a query in JSON from each line of the input, and writes Spark's result in the form of run-case.ts. */
public class Record {
  public static void main(String[] args) throws Exception {
    var spark = SparkSession.builder().master("local[1]").getOrCreate();
    spark.sparkContext().setLogLevel("OFF");
    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      output.println(json.writeValueAsString(resultOf(spark, json.readValue(line, String.class))));
    }
    System.exit(0);
  }

  static Map<String, Object> resultOf(SparkSession spark, String query) {
    try {
      var frame = spark.sql(query);
      var values = new ArrayList<Object>();
      for (Row row : frame.collectAsList()) for (int i = 0; i < row.size(); i++) values.add(plain(row.get(i)));
      var types = Arrays.stream(frame.schema().fields()).map(field -> field.dataType().catalogString()).toList();
      return new TreeMap<>(Map.of("type", String.join(" ", types), "value", values));
    } catch (Throwable error) {
      var condition = error instanceof SparkThrowable known ? known.getCondition() : null;
      return Map.of("error", condition == null ? error.getClass().getSimpleName() : condition);
    }
  }

  static Object plain(Object value) {
    if (value == null || value instanceof Boolean || value instanceof String) return value;
    if (value instanceof Double || value instanceof Float) {
      double number = ((Number) value).doubleValue();
      return Double.isFinite(number) ? (Object) number : String.valueOf(number);
    }
    if (value instanceof java.math.BigDecimal number) return number.toPlainString();
    if (value instanceof Number) return value.toString();
    if (value instanceof byte[] bytes) return HexFormat.of().formatHex(bytes);
    if (value instanceof LocalDate day) return dayText(day);
    if (value instanceof Instant instant) return plain(LocalDateTime.ofInstant(instant, ZoneOffset.UTC));
    if (value instanceof LocalDateTime at) {
      return dayText(at.toLocalDate()) + String.format(" %tT.%06d", at, at.getNano() / 1000);
    }
    if (value instanceof Period period) return period.toTotalMonths() + " months 0";
    if (value instanceof Duration time) return "0 months " + (time.getSeconds() * 1000000 + time.getNano() / 1000);
    if (value instanceof CalendarInterval all) {
      var days = java.math.BigInteger.valueOf(all.days).multiply(java.math.BigInteger.valueOf(86400000000L));
      return all.months + " months " + days.add(java.math.BigInteger.valueOf(all.microseconds));
    }
    if (value instanceof Row row) {
      var fields = new LinkedHashMap<String, Object>();
      for (int i = 0; i < row.size(); i++) fields.put(row.schema().fieldNames()[i], plain(row.get(i)));
      return fields;
    }
    var items = new ArrayList<Object>();
    if (value instanceof scala.collection.Map<?, ?> map) {
      CollectionConverters.asJava(map).forEach((key, one) -> items.add(Arrays.asList(plain(key), plain(one))));
      return Map.of("map", items);
    }
    for (Object one : CollectionConverters.asJava((scala.collection.Seq<?>) value)) items.add(plain(one));
    return items;
  }

  /** Years outside of 0 to 9999 have a sign and six digits, as in JavaScript. */
  static String dayText(LocalDate day) {
    int year = day.getYear();
    return String.format(year >= 0 && year <= 9999 ? "%04d" : "%+07d", year) + String.format("-%tm-%<td", day);
  }
}
