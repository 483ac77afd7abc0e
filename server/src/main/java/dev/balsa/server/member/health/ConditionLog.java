package dev.balsa.server.member.health;

import dev.balsa.server.platform.logging.Log;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Logs the changes of the members' conditions. The transport logs connections, so an unreachable
 * member needs no line; nor does one that lags briefly after its return. Not thread-safe.
 */
public final class ConditionLog {

  private final Log log;
  private final Map<Long, Condition> logged = new TreeMap<>();

  /** When each member was last unreachable. */
  private final Map<Long, Long> awayNanos = new TreeMap<>();

  public ConditionLog(Log log) {
    this.log = log;
  }

  /** Forgets all other members. */
  public void retain(Collection<Long> memberIds) {
    logged.keySet().retainAll(memberIds);
    awayNanos.keySet().retainAll(memberIds);
  }

  /** Takes the present condition of a member. */
  public void note(long id, String label, MemberHealth found, long nowNanos) {
    Condition now = found.condition();
    if (now == Condition.UNREACHABLE) {
      awayNanos.put(id, nowNanos);
      return;
    }
    boolean catchesUp =
        now == Condition.LAGGING
            && awayNanos.containsKey(id)
            && nowNanos - awayNanos.get(id) < Log.START_PATIENCE.toNanos();
    if (catchesUp || now == logged.getOrDefault(id, Condition.HEALTHY)) {
      return;
    }
    logged.put(id, now);
    if (now == Condition.HEALTHY) {
      log.info("a member is healthy again", "member", label);
    } else {
      log.warn("a member is " + now.label(), "member", label, "reason", found.detail());
    }
  }
}
