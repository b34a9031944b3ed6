import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.Column;
import io.trino.tpcds.column.ColumnType;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes each table of TPC-DS as NAME.dat, and its columns as NAME.columns. The argument is the scale. */
public class GenerateTpcds {
  public static void main(String[] args) throws Exception {
    Session session = Session.getDefaultSession().withScale(Double.parseDouble(args[0]));
    for (Table table : Table.getBaseTables()) {
      if (table == Table.DBGEN_VERSION) continue;
      List<String> columns = new ArrayList<>();
      for (Column column : table.getColumns()) columns.add(column.getName() + " " + typeOf(column.getType()));
      Files.write(Path.of(table.getName() + ".columns"), columns);
      try (Writer out = Files.newBufferedWriter(Path.of(table.getName() + ".dat"))) {
        for (List<List<String>> rows : Results.constructResults(table, session.withTable(table))) {
          List<String> fields = new ArrayList<>();
          for (String field : rows.get(0)) fields.add(field == null ? "" : field);
          out.write(String.join("|", fields) + "\n");
        }
      }
    }
  }

  static String typeOf(ColumnType type) {
    return switch (type.getBase()) {
      case INTEGER, IDENTIFIER -> "int";
      case DATE -> "date";
      case DECIMAL -> "decimal(" + type.getPrecision().get() + "," + type.getScale().get() + ")";
      default -> "string";
    };
  }
}
