import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;

/** Creates the last of the named tables, which needs a master, and writes a row. Then reads the row of each table. */
public class Rows {
  public static void main(String[] names) throws Exception {
    byte[] x = {'x'};
    try (Connection hbase = ConnectionFactory.createConnection(HBaseConfiguration.create())) {
      TableName last = TableName.valueOf(names[names.length - 1]);
      if (!hbase.getAdmin().tableExists(last)) {
        hbase.getAdmin().createTable(TableDescriptorBuilder.newBuilder(last).setColumnFamily(ColumnFamilyDescriptorBuilder.of(x)).build());
      }
      hbase.getTable(last).put(new Put(x).addColumn(x, x, x));
      for (String name : names) if (hbase.getTable(TableName.valueOf(name)).get(new Get(x)).isEmpty()) throw new Error("no row in " + name);
    }
  }
}
