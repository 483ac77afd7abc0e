package dev.balsa.comparison;

import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.comparison.table.RatioTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures the systems, and prints a table in Markdown. They take turns, because the speed of a
 * virtual machine can halve within minutes.
 */
public final class Comparison {

  private static final String USAGE =
      """
      usage: run [--systems LIST] [--earlier CHECKOUT] [--rows LIST] [--warmup SECONDS]
                 [--seconds SECONDS] [--keep]
        --systems  of balsa,zookeeper,hazelcast; default: all
        --earlier  a built checkout of Balsa, for another column
        --rows     of write,lock,first,handovers,increments,distinct,update,crowd,spread,create,
                   stm,stm_spread,start,kill; default: all
        --warmup   limit of the warm-up, which ends when the compilers are idle; default: 300
        --seconds  duration of the measurement of each warm row; default: 7
        --keep     keep the members' logs and data
      With the defaults, it takes up to 20 minutes.
      For RheaKV, see run stores --help; for a failing instance, run failover --help;
      for caches, run caches --help; for the calls of each request, run calls --help.""";

  /** Each system measures the warm rows so often. */
  private static final int ROUNDS = 7;

  private Set<Product> products = EnumSet.allOf(Product.class);
  private Optional<Column> earlier = Optional.empty();
  private Set<Row> rows = EnumSet.allOf(Row.class);
  private Duration warmUp = Duration.ofSeconds(300);
  private Duration duration = Duration.ofSeconds(7);
  private boolean keep;

  private Comparison(List<String> arguments) {
    for (var words = arguments.iterator(); words.hasNext(); ) {
      String option = words.next();
      String value = !option.equals("--keep") && words.hasNext() ? words.next() : "";
      switch (option) {
        case "--systems" -> products = choice(Product.class, option, value);
        case "--earlier" -> earlier = Optional.of(Column.earlier(Path.of(value)));
        case "--rows" -> rows = choice(Row.class, option, value);
        case "--warmup" -> warmUp = seconds(option, value);
        case "--seconds" -> duration = seconds(option, value);
        case "--keep" -> keep = true;
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
  }

  private static <E extends Enum<E>> Set<E> choice(Class<E> type, String option, String list) {
    Set<E> chosen = EnumSet.noneOf(type);
    for (String name : list.split(",", -1)) {
      chosen.add(
          EnumSet.allOf(type).stream()
              .filter(each -> each.name().equalsIgnoreCase(name.strip()))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException(option + " has no '" + name + "'")));
    }
    return chosen;
  }

  private static Duration seconds(String option, String value) {
    if (!value.matches("[0-9]{1,6}")) {
      throw new IllegalArgumentException(option + " takes whole seconds, not '" + value + "'");
    }
    return Duration.ofSeconds(Long.parseLong(value));
  }

  /** Exits with 1 if a system failed, and with 2 if the arguments are wrong. */
  public static void main(String[] args) throws IOException {
    if (List.of(args).contains("--help")) {
      System.out.println(USAGE);
      return;
    }
    Comparison comparison;
    try {
      comparison = new Comparison(List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + USAGE);
      System.exit(2);
      return;
    }
    System.exit(comparison.run() ? 0 : 1);
  }

  private boolean run() throws IOException {
    WorkDirectory work = WorkDirectory.create();
    RatioTable<Row> table = new RatioTable<>(Product.BALSA.title(), Row::title);
    List<Column> columns =
        Stream.concat(products.stream().map(Column::of), earlier.stream()).toList();
    List<Trial> trials = new ArrayList<>();
    try {
      for (Column column : columns) {
        trials.add(new Trial(column, work.folder(column.name()), rows));
      }
      inTurn(trials, trial -> trial.begin(warmUp));
      for (int round = 0; round < ROUNDS; round++) {
        inTurn(trials, trial -> trial.round(duration.dividedBy(ROUNDS)));
      }
      inTurn(trials, trial -> table.add(trial.column().title(), trial.finish()));
    } finally {
      trials.forEach(Trial::close);
    }
    boolean complete = trials.size() == columns.size();
    System.out.println(table);
    work.finish(keep || !complete);
    return complete;
  }

  private interface Step {
    void applyTo(Trial trial) throws IOException;
  }

  /** A system that fails is stopped and removed, so that the others still get their columns. */
  private static void inTurn(List<Trial> trials, Step step) {
    for (Trial trial : List.copyOf(trials)) {
      try {
        step.applyTo(trial);
      } catch (IOException e) {
        System.err.println(trial.column().name() + ": " + e.getMessage());
        trial.close();
        trials.remove(trial);
      }
    }
  }
}
