package dev.balsa.jepsen.history;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates a client's requests: random requests of every kind on a few keys, based on what the
 * client knows. Every written value is unique.
 */
public final class RequestGenerator {

  private static final List<TxnCondition.Operator> OPERATORS =
      List.of(TxnCondition.Operator.values());

  /** The client's knowledge, which may be outdated. */
  public interface Knowledge {

    long revision();

    List<Long> leases();

    /** The newest version of a key; null if there is none or it is unknown. */
    KeyVersion newest(String key);
  }

  /**
   * The mix of requests, as weights.
   *
   * @param leases grants, renewals, revocations and time-to-live requests
   */
  public record Load(int puts, int reads, int deletes, int txns, int leases, int compactions) {}

  private final RandomGenerator random;
  private final Knowledge known;
  private final Load load;
  private final String client;
  private final int keys;
  private final int valueBytes;
  private int count;

  /**
   * @param client prefix of all values
   * @param valueBytes maximum size of a value, in addition to the part that makes it unique
   */
  public RequestGenerator(
      RandomGenerator random, Knowledge known, Load load, String client, int keys, int valueBytes) {
    this.random = random;
    this.known = known;
    this.load = load;
    this.client = client;
    this.keys = keys;
    this.valueBytes = valueBytes;
  }

  /** A random key out of this number of keys. */
  public static String key(RandomGenerator random, int keys) {
    return "k" + (100 + random.nextInt(keys)); // leading zeros: keys sort like their numbers
  }

  public Request next() {
    int all = load.puts + load.reads + load.deletes + load.txns + load.leases + load.compactions;
    int choice = random.nextInt(all);
    if ((choice -= load.puts) < 0) {
      return put(key());
    } else if ((choice -= load.reads) < 0) {
      return range(random.nextInt(4) == 0);
    } else if ((choice -= load.deletes) < 0) {
      String key = key();
      return new Request.Delete(key, random.nextInt(3) == 0 ? end(key) : "", random.nextBoolean());
    } else if ((choice -= load.txns) < 0) {
      return txn(1);
    } else if ((choice -= load.leases) < 0) {
      return lease();
    }
    return new Request.Compact(past(60));
  }

  private String key() {
    return key(random, keys);
  }

  private String end(String key) {
    return switch (random.nextInt(4)) {
      case 0 -> key + "~";
      case 1 -> "k" + (100 + random.nextInt(keys + 1));
      case 2 -> "\0";
      default -> "";
    };
  }

  private long past(int revisions) {
    return Math.max(1, known.revision() - random.nextInt(revisions));
  }

  private Request put(String key) {
    String value = client + count++ + "x".repeat(random.nextInt(valueBytes + 1));
    long lease = random.nextInt(6) == 0 && !known.leases().isEmpty() ? someLease() : 0;
    return new Request.Put(key, value, lease, random.nextBoolean());
  }

  private Request.Range range(boolean serializable) {
    String key = key();
    return new Request.Range(
        key,
        end(key),
        random.nextInt(5) == 0 ? past(30) : 0,
        random.nextInt(4) == 0 ? 1 + random.nextInt(4) : 0,
        serializable,
        random.nextInt(6) == 0,
        random.nextInt(9) == 0);
  }

  private long someLease() {
    List<Long> leases = known.leases();
    return leases.isEmpty() || random.nextInt(20) == 0
        ? 7 + random.nextInt(20)
        : leases.get(random.nextInt(leases.size()));
  }

  private Request lease() {
    if (known.leases().isEmpty() || random.nextInt(3) == 0) {
      long id = random.nextInt(3) == 0 ? 7 + random.nextInt(20) : 0;
      return new Request.Grant(id, 1 + random.nextInt(random.nextInt(4) == 0 ? 24 : 8));
    }
    return switch (random.nextInt(6)) {
      case 0 -> new Request.Revoke(someLease());
      case 1 -> new Request.TimeToLive(someLease(), random.nextBoolean());
      default -> new Request.KeepAlive(someLease());
    };
  }

  private Request txn(int depth) {
    String key = key();
    KeyVersion kv = known.newest(key);
    TxnCondition.Operator operator = OPERATORS.get(random.nextInt(OPERATORS.size()));
    long mod = kv == null ? 0 : kv.modRevision();
    TxnCondition condition =
        switch (random.nextInt(4)) {
          case 0 ->
              TxnCondition.number(TxnCondition.Target.MOD, key, TxnCondition.Operator.EQUAL, mod);
          case 1 -> TxnCondition.value(key, operator, kv == null ? "v" : kv.value());
          case 2 ->
              new TxnCondition(
                  TxnCondition.Target.VERSION, operator, key, end(key), 1 + random.nextInt(3), "");
          default -> TxnCondition.number(TxnCondition.Target.CREATE, key, operator, mod);
        };
    return new Request.Txn(List.of(condition), branch(depth), branch(depth));
  }

  /** Operations that do not change the same key twice, which etcd does not allow. */
  private List<Request> branch(int depth) {
    List<Request> branch = new ArrayList<>();
    int size = Math.min(keys, random.nextInt(4));
    int first = random.nextInt(keys);
    for (int i = 0; i < size; i++) {
      String key = "k" + (100 + (first + i) % keys);
      switch (random.nextInt(5)) {
        case 0, 1 -> branch.add(put(key));
        case 2 -> branch.add(new Request.Delete(key, "", random.nextBoolean()));
        case 3 -> branch.add(range(false));
        default -> branch.add(depth > 0 && size == 1 ? txn(depth - 1) : range(false));
      }
    }
    return List.copyOf(branch);
  }
}
