import java.io.*;
import java.math.BigDecimal;
import java.net.*;
import java.util.*;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Runs a master and two region servers on loopback: `Cluster ZOOKEEPER_PORT MASTER_PORT COMMAND_PORT`. Each connection to the command port
 * sends one line for HBase's own client, and gets its result.
 */
public class Cluster {
  static final byte[] FAMILY = Bytes.toBytes("d");
  static Connection connection;

  public static void main(String[] arguments) throws Exception {
    var settings = HBaseConfiguration.create();
    String[] pairs = {
      "hbase.tmp.dir", System.getProperty("user.dir"), "hbase.unsafe.stream.capability.enforce", "false", "hbase.wal.provider", "filesystem",
      "hbase.zookeeper.quorum", "127.0.0.1", "hbase.zookeeper.property.clientPort", arguments[0], "hbase.master.port", arguments[1],
      "hbase.regionserver.port", "0", "hbase.master.hostname", "localhost", "hbase.unsafe.regionserver.hostname", "localhost",
      "hbase.master.ipc.address", "127.0.0.1", "hbase.regionserver.ipc.address", "127.0.0.1", "hbase.master.info.port", "-1",
      "hbase.regionserver.info.port", "-1", "hbase.localcluster.assign.random.ports", "false",
      "hbase.master.start.timeout.localHBaseCluster", "300000", "hbase.master.init.timeout.localHBaseCluster", "600000",
    };
    for (int at = 0; at < pairs.length; at += 2) settings.set(pairs[at], pairs[at + 1]);
    new LocalHBaseCluster(settings, 1, 2).startup();
    connection = ConnectionFactory.createConnection(settings);
    var commands = new ServerSocket(Integer.parseInt(arguments[2]), 10, InetAddress.getLoopbackAddress());
    while (true) {
      try (var socket = commands.accept()) {
        var line = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
        String result;
        try {
          result = line == null ? "" : run(line.split(" "));
        } catch (Exception thrown) {
          result = "failed: " + thrown;
        }
        socket.getOutputStream().write(Bytes.toBytes(result));
      }
    }
  }

  static String run(String[] words) throws Exception {
    var name = TableName.valueOf(words[1]);
    var admin = connection.getAdmin();
    var table = connection.getTable(name);
    var keys = Arrays.stream(words).skip(2).map(Bytes::fromHex).toArray(byte[][]::new);
    switch (words[0]) {
      case "create" -> {
        var families = List.of(ColumnFamilyDescriptorBuilder.of(FAMILY), ColumnFamilyDescriptorBuilder.of("e"));
        admin.createTable(TableDescriptorBuilder.newBuilder(name).setColumnFamilies(families).build(), keys);
      }
      case "disable" -> admin.disableTable(name);
      case "split" -> {
        admin.flush(name);
        admin.split(name, keys[0]);
      }
      case "move" -> {
        for (var place : connection.getRegionLocator(name).getAllRegionLocations())
          for (var server : admin.getRegionServers())
            if (!server.equals(place.getServerName())) admin.move(place.getRegion().getEncodedNameAsBytes(), server);
      }
      case "types" -> table.put(rowOfTypes());
      case "bare" -> table.put(new Put(keys[0]).addColumn(FAMILY, new byte[0], 1, Bytes.toBytes("kept")));
      case "markers" -> {
        table.put(new Put(keys[0]).addColumn(FAMILY, new byte[0], new byte[0]));
        table.put(new Put(keys[1]).addColumn(FAMILY, Bytes.toBytes("_tutti"), new byte[0]));
      }
      case "regions" -> {
        return String.valueOf(admin.getRegions(name).size());
      }
      default -> {
        var cells = new StringBuilder();
        for (var row : table.getScanner(new Scan()))
          for (var cell : row.rawCells())
            for (var part : List.of(row.getRow(), CellUtil.cloneFamily(cell), CellUtil.cloneQualifier(cell), CellUtil.cloneValue(cell)))
              cells.append(Bytes.toStringBinary(part)).append("|");
        return cells.toString();
      }
    }
    return "";
  }

  static Put rowOfTypes() {
    var put = new Put(Bytes.toBytes("é"));
    Object[] cells = {
      "flag", Bytes.toBytes(true), "tiny", new byte[] {-128}, "small", Bytes.toBytes((short) -2), "whole", Bytes.toBytes(Integer.MIN_VALUE),
      "big", Bytes.toBytes(Long.MAX_VALUE), "single", Bytes.toBytes(0.5f), "ratio", Bytes.toBytes(0.1), "word", Bytes.toBytes(""),
      "price", Bytes.toBytes(new BigDecimal("-1234567890123456789012345678.0123456789")), "bytes", new byte[] {0, -1},
      "day", Bytes.toBytes(1709164800000L), "moment", Bytes.toBytes(-1L),
    };
    for (int at = 0; at < cells.length; at += 2) put.addColumn(FAMILY, Bytes.toBytes((String) cells[at]), (byte[]) cells[at + 1]);
    return put.addColumn(Bytes.toBytes("e"), Bytes.toBytes("word"), Bytes.toBytes("😀"));
  }
}
