package dev.balsa.comparison.queues;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import dev.balsa.comparison.process.Place;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** db-scheduler on the PostgreSQL that {@code pg_virtualenv} has started. */
final class DbSchedulerTasks implements TaskSystem {

  /** The columns that db-scheduler documents, and the one index that its polling needs. */
  private static final String TABLE =
      """
      select pg_advisory_xact_lock(1);
      create table if not exists %1$s (
        task_name text not null, task_instance text not null, task_data bytea,
        execution_time timestamptz not null, picked boolean not null, picked_by text,
        last_success timestamptz, last_failure timestamptz, consecutive_failures int,
        last_heartbeat timestamptz, version bigint not null, priority smallint,
        primary key (task_name, task_instance));
      create index if not exists %1$s_due on %1$s (execution_time)""";

  private final HikariDataSource database = new HikariDataSource();
  private final AtomicLong added = new AtomicLong();
  private final String table;
  private final int instance;

  private volatile OneTimeTask<String> task;
  private volatile Scheduler scheduler;

  DbSchedulerTasks(Place place, boolean alone) throws SQLException {
    instance = place.index();
    table = "tasks_" + place.ports().getFirst();
    database.setJdbcUrl("jdbc:postgresql://%s:%s/postgres".formatted(Place.HOST, System.getenv("PGPORT")));
    database.addDataSourceProperty("sslmode", "disable");
    // The statistics of a table that was just empty would make PostgreSQL read all of it.
    database.setConnectionInitSql("set enable_seqscan = off; set enable_bitmapscan = off");
    database.setUsername(System.getenv("PGUSER"));
    database.setPassword(System.getenv("PGPASSWORD"));
    database.setMaximumPoolSize(alone ? 64 : 30); // PostgreSQL allows 100 connections
    if (number("select (current_setting('fsync') = 'on')::int") == 0) {
      throw new IllegalStateException("PostgreSQL does not sync: use pg_virtualenv -o fsync=on");
    }
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLE.formatted(table));
    }
  }

  private long number(String query) {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void add(String value) {
    scheduler.scheduleIfNotExists(
        task.instance(instance + "-" + added.incrementAndGet(), value), Instant.now());
  }

  @Override
  public void work(int threads, Consumer<String> handler) {
    task = Tasks.oneTime("bench", String.class).execute((one, _) -> handler.accept(one.getData()));
    scheduler =
        Scheduler.create(database, task)
            .tableName(table)
            .threads(threads)
            .pollUsingLockAndFetch(4.0, 20.0)
            .pollingInterval(Duration.ofMillis(100))
            .enableImmediateExecution()
            .build();
    scheduler.start();
  }

  @Override
  public long unfinished() {
    return number("select count(*) from " + table);
  }
}
