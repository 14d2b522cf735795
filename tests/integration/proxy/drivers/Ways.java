import java.io.*;
import java.sql.*;
import java.util.*;
import org.postgresql.PGConnection;

/** The ways to write of the JDBC driver. test_drivers.py describes the dialogue. */
public class Ways {
  interface Write { void on(Connection link) throws Exception; }

  static final String ONE = "INSERT INTO t (a) VALUES (1)";

  static void batch(Connection link) throws SQLException {
    var add = link.prepareStatement("INSERT INTO t (a) VALUES (?)");
    for (int a = 1; a < 8; a++) {
      add.setInt(1, a);
      add.addBatch();
    }
    add.executeBatch();
  }

  static void updateRow(Connection link) throws SQLException {
    var rows = link.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE).executeQuery("SELECT * FROM t");
    rows.next();
    rows.updateInt("a", 1);
    rows.updateRow();
  }

  static void function(Connection link) throws SQLException {
    var call = link.prepareCall("{? = call pay(1)}");
    call.registerOutParameter(1, Types.INTEGER);
    call.execute();
  }

  static void savepoint(Connection link) throws SQLException {
    link.setAutoCommit(false);
    batch(link);
    link.rollback(link.setSavepoint());
    link.setAutoCommit(true);
  }

  public static void main(String[] unused) {
    var writes = new TreeMap<String, Write>();
    writes.put("executeUpdate", link -> link.createStatement().executeUpdate(ONE));
    writes.put("script", link -> link.createStatement().execute("BEGIN; " + ONE + "; COMMIT; SELECT 1"));
    writes.put("keys", link -> link.prepareStatement(ONE, Statement.RETURN_GENERATED_KEYS).executeUpdate());
    writes.put("returning", link -> link.prepareStatement(ONE + " RETURNING a").executeQuery());
    writes.put("procedure", link -> link.prepareCall("CALL book(1)").execute());
    writes.put("copy", link -> ((PGConnection) link).getCopyAPI().copyIn("COPY t (a) FROM STDIN", new StringReader("1\n")));
    writes.put("blob", link -> {
      link.setAutoCommit(false);
      ((PGConnection) link).getLargeObjectAPI().createLO();
    });
    writes.putAll(Map.<String, Write>of("batch", Ways::batch, "updateRow", Ways::updateRow, "function", Ways::function, "savepoint", Ways::savepoint));
    var names = new ArrayList<>(List.of("batch,true,reWriteBatchedInserts=true", "batch,false,autosave=always", "batch,false,preferQueryMode=simple"));
    for (var name : writes.keySet()) names.addAll(List.of(name + ",true,", name + ",false,"));
    System.out.println(String.join(";", names));
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      var way = lines.nextLine().split(",", -1); // The write, autocommit, and a parameter of the URL.
      try (var link = DriverManager.getConnection(System.getenv("DATABASE_URL") + "&" + way[2])) {
        link.setAutoCommit(Boolean.parseBoolean(way[1]));
        writes.get(way[0]).on(link);
        if (!link.getAutoCommit()) link.commit();
        System.out.println("ok");
      } catch (Exception error) {
        System.out.println(error.toString().replace('\n', ' '));
      }
    }
  }
}
