package dev.balsa.jepsen.live.client;

import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.TxnCondition;
import dev.balsa.jepsen.history.TxnCondition.Operator;
import dev.balsa.jepsen.history.TxnCondition.Target;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * The operations that a writing client repeats. Every value is written only once in a run, by one
 * client.
 */
public enum LiveWorkload {
  /** Puts keys that are never put again. */
  PUT {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      return session.ask(member, Request.Put.of(step.unique(), step.unique()));
    }
  },
  /** Reads a shared register and updates it if it is unchanged (compare-and-swap). */
  REGISTER {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      String key = step.shared("reg", REGISTERS);
      RecordedReply.Range read = session.read(member, key);
      if (read == null) {
        return null;
      }
      Request put = Request.Put.of(key, step.unique());
      return session.ask(
          member, new Request.Txn(List.of(unchanged(read, key)), List.of(put), List.of()));
    }
  },
  APPEND {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      String key = step.shared("list", LISTS);
      RecordedReply.Range read = session.read(member, key);
      if (read == null) {
        return null;
      }
      String before = read.kvs().isEmpty() ? "" : read.kvs().get(0).value();
      String kept = before.length() > MAX_LIST_OCTETS ? "" : before + " ";
      return session.ask(
          member,
          new Request.Txn(
              List.of(unchanged(read, key)),
              List.of(Request.Put.of(key, kept + step.unique())),
              List.of(Request.Range.of(key, ""))));
    }
  },
  SET {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      String prefix = step.name() + "/set/";
      String element = step.shared("set", ELEMENTS);
      return switch (step.random().nextInt(3)) {
        case 0 -> session.ask(member, new Request.Put(element, step.unique(), 0, true));
        case 1 -> session.ask(member, new Request.Delete(element, "", true));
        default -> session.ask(member, Request.Range.of(prefix, step.name() + "/set0"));
      };
    }
  },
  /** Writes two keys and reads a third in one transaction. */
  TXN {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      int one = step.random().nextInt(ACCOUNTS);
      int other = (one + 1 + step.random().nextInt(ACCOUNTS - 1)) % ACCOUNTS;
      String a = step.name() + "/account/" + one;
      String b = step.name() + "/account/" + other;
      TxnCondition exists = TxnCondition.number(Target.VERSION, a, Operator.GREATER, 0);
      return session.ask(
          member,
          new Request.Txn(
              List.of(exists),
              List.of(
                  Request.Put.of(a, step.unique()),
                  Request.Put.of(b, step.unique() + "+"),
                  Request.Range.of(step.shared("account", ACCOUNTS), "")),
              List.of(Request.Put.of(a, step.unique()))));
    }
  },
  /** Takes a lock with a lease if it is free, keeps it alive briefly, and releases it. */
  LEASE {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      RecordedReply granted = session.ask(member, new Request.Grant(0, LEASE_SECONDS));
      if (!(granted instanceof RecordedReply.Grant grant)) {
        return null;
      }
      String key = step.shared("lock", LOCKS);
      RecordedReply locked =
          session.ask(
              member,
              new Request.Txn(
                  List.of(TxnCondition.number(Target.CREATE, key, Operator.EQUAL, 0)),
                  List.of(new Request.Put(key, step.unique(), grant.id(), false)),
                  List.of(Request.Range.of(key, ""))));
      session.ask(member, new Request.KeepAlive(grant.id()));
      boolean abandon = locked == null || step.random().nextInt(4) == 0;
      return abandon ? locked : session.ask(member, new Request.Revoke(grant.id()));
    }
  },
  /** Compacts older revisions and continues to write. */
  COMPACT {
    @Override
    RecordedReply step(Session session, int member, Step step) {
      RecordedReply put = session.ask(member, Request.Put.of(step.unique(), step.unique()));
      long to = put == null ? 0 : put.revision() - REVISIONS_KEPT;
      if (step.mayCompact() && to > 1 && step.random().nextInt(COMPACT_EVERY) == 0) {
        return session.ask(member, new Request.Compact(to));
      }
      return put;
    }
  };

  private static final int REGISTERS = 8;
  private static final int LISTS = 4;
  private static final int MAX_LIST_OCTETS = 1_000;
  private static final int ELEMENTS = 16;
  private static final int ACCOUNTS = 8;
  private static final int LOCKS = 4;
  private static final int LEASE_SECONDS = 3;
  private static final int REVISIONS_KEPT = 2_000;
  private static final int COMPACT_EVERY = 200;

  /**
   * One iteration of a client.
   *
   * @param name of the run, the prefix of all keys
   * @param unique a value that is never written again
   * @param mayCompact whether old revisions may be compacted now
   */
  record Step(String name, String unique, SplittableRandom random, boolean mayCompact) {
    String shared(String kind, int count) {
      return name + "/" + kind + "/" + random.nextInt(count);
    }
  }

  /** Runs one iteration; null if it failed. */
  abstract RecordedReply step(Session session, int member, Step step);

  /** A key for clients that only read. */
  static String readable(Step step) {
    return step.shared("reg", REGISTERS);
  }

  private static TxnCondition unchanged(RecordedReply.Range read, String key) {
    return read.kvs().isEmpty()
        ? TxnCondition.number(Target.VERSION, key, Operator.EQUAL, 0)
        : TxnCondition.value(key, Operator.EQUAL, read.kvs().get(0).value());
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
