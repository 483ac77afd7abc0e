package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.check.AuditTrail;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.server.api.audit.AuditLog;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The audit logs of the machines. A log writes from a real thread, which has no effect on the run.
 * It outlives the processes of its machine, so no line is lost with a process, except that of a
 * request which was still in progress.
 */
final class SimAudit implements AutoCloseable {

  private final SimWorld world;
  private final Map<String, MemoryFile> files = new TreeMap<>();
  private final Map<String, AuditLog> logs = new TreeMap<>();

  /** When the processes of each member ended. */
  private final Map<String, TreeSet<Long>> ends = new HashMap<>();

  SimAudit(SimWorld world) {
    this.world = world;
  }

  /** The log of a machine; null if the cluster has no audit log. */
  AuditLog logOf(Machine machine) {
    if (!world.settings.has(SimFeature.AUDIT)) {
      return null;
    }
    return logs.computeIfAbsent(
        machine.name(),
        name -> {
          files.put(name, new MemoryFile());
          return new AuditLog(
              world.injectionPoints.auditFilter(),
              false,
              machine.clock,
              Channels.newChannel(files.get(name)));
        });
  }

  void processEnded(Machine machine) {
    ends.computeIfAbsent(machine.name(), name -> new TreeSet<>()).add(world.schedule.nowNanos());
  }

  /** Closes the logs, and checks that every applied write has its line. */
  void check() {
    if (logs.isEmpty()) {
      return;
    }
    close();
    AuditTrail trail = new AuditTrail();
    files.forEach(
        (name, file) -> file.whenClosed.join().lines().forEach(line -> trail.add(name, line)));
    List<String> missing = trail.missing(world.recorder.history(), this::wasInterrupted);
    if (!missing.isEmpty()) {
      throw BrokenPromiseException.safety("audit", missing.get(0));
    }
    world.count("audit logs checked");
  }

  private boolean wasInterrupted(Operation operation) {
    Long end = ends.getOrDefault(operation.member(), new TreeSet<>()).ceiling(operation.invoked());
    return operation.unknown() && end != null;
  }

  @Override
  public void close() {
    logs.values().forEach(AuditLog::close);
    logs.clear();
  }

  private static final class MemoryFile extends ByteArrayOutputStream {
    final CompletableFuture<String> whenClosed = new CompletableFuture<>();

    @Override
    public void close() {
      whenClosed.complete(toString(StandardCharsets.UTF_8));
    }
  }
}
