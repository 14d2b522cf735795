import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;

/** Pays orders with JDBC and HikariCP, and retries blindly. Arguments: URL, a file that stops it. */
class Pay {
  static void pay(HikariDataSource pool, int order) {
    while (true) {
      try (var link = pool.getConnection();
          var insert = link.prepareStatement("INSERT INTO payments VALUES (?)")) {
        link.setAutoCommit(order % 2 == 0);
        insert.setInt(1, order);
        insert.executeUpdate();
        if (order % 2 == 1) link.commit();
        return;
      } catch (SQLException error) {
        System.out.println("40003".equals(error.getSQLState()) ? "40003" : "closed");
      }
    }
  }

  public static void main(String[] arguments) {
    var pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:" + arguments[0] + "&socketTimeout=10");
    pool.setMaximumPoolSize(4);
    var orders = new AtomicInteger();
    Runnable work = () -> {
      while (!new File(arguments[1]).exists()) pay(pool, orders.incrementAndGet());
    };
    for (int i = 0; i < 3; i++) new Thread(work).start();
  }
}
