package dev.balsa.tools.localcluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The running members, and the handling of their events. Thread-safe. */
final class RunningCluster implements MemberRun.Listener, TypedKeys.Actions, AutoCloseable {
  private static final int RESTART_MILLIS = 1_000;

  private final Layout layout;
  private final MemberTerminal terminal;
  private final boolean restarts;
  private final OrphanKiller orphanKiller;
  private final List<MemberRun> members = new ArrayList<>();
  private final Set<Integer> ready = new TreeSet<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private final AtomicBoolean closing = new AtomicBoolean();
  private boolean bannerShown;

  RunningCluster(
      Layout layout,
      List<String> server,
      List<String> flags,
      boolean restarts,
      MemberTerminal terminal)
      throws IOException {
    this.layout = layout;
    this.terminal = terminal;
    this.restarts = restarts;
    orphanKiller = new OrphanKiller();
    for (int member : layout.numbers()) {
      List<String> command = new ArrayList<>(server);
      command.addAll(layout.flags(member, flags));
      members.add(new MemberRun(member, command, terminal, orphanKiller, this));
    }
    for (MemberRun member : members) {
      member.start();
    }
  }

  private MemberRun run(int member) {
    return members.get(member - 1);
  }

  @Override
  public synchronized void ready(int member) {
    ready.add(member);
    if (!bannerShown && ready.size() == layout.members()) {
      bannerShown = true;
      terminal.info("all " + layout.members() + " members serve clients. In another terminal:");
      terminal.info("");
      terminal.info("  etcdctl --endpoints " + layout.endpoints() + " endpoint status -w table");
      terminal.info("");
      terminal.info(TypedKeys.HELP);
    }
  }

  @Override
  public void died(int member, String exitReason, List<String> lastLines) {
    synchronized (this) {
      ready.remove(member);
    }
    terminal.warn(layout.name(member) + " " + exitReason + "; its last log lines:");
    lastLines.forEach(line -> terminal.warn("  " + line));
    terminal.warn(quorum());
    if (restarts) {
      restart(member);
    } else {
      terminal.info("type r " + member + " and Enter to restart it");
    }
  }

  private String quorum() {
    long alive = members.stream().filter(MemberRun::isAlive).count();
    int needed = layout.members() / 2 + 1;
    return alive >= needed
        ? alive + " of " + layout.members() + " members are left: the cluster still has a quorum"
        : alive
            + " of "
            + layout.members()
            + " members are left: no quorum, writes fail until "
            + needed
            + " are running";
  }

  private void restart(int member) {
    try {
      if (!over.await(RESTART_MILLIS, TimeUnit.MILLISECONDS)) {
        start(member);
      }
    } catch (IOException e) {
      terminal.warn(layout.name(member) + " failed to start: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void kill(int member) {
    terminal.info(
        run(member).kill()
            ? "kill -9 " + layout.name(member)
            : layout.name(member) + " is not running");
  }

  @Override
  public void start(int member) throws IOException {
    terminal.info(
        run(member).start()
            ? layout.name(member) + ": restarting"
            : layout.name(member) + " is already running");
  }

  @Override
  public void state() {
    for (int member : layout.numbers()) {
      terminal.info(
          "%s  %-8s 127.0.0.1:%d  %s"
              .formatted(
                  layout.name(member),
                  run(member).isAlive() ? "running" : "down",
                  layout.clientPort(member),
                  layout.directory(member)));
    }
  }

  @Override
  public void help() {
    terminal.info(TypedKeys.HELP);
  }

  @Override
  public void quit() {
    over.countDown();
  }

  void awaitQuit() throws InterruptedException {
    over.await();
  }

  /** Stops all members and waits for them. Thread-safe and idempotent. */
  @Override
  public void close() throws IOException {
    over.countDown();
    if (!closing.getAndSet(true)) {
      terminal.info("ending");
    }
    members.forEach(MemberRun::end);
    try {
      for (MemberRun member : members) {
        member.awaitEnd();
      }
    } catch (InterruptedException e) {
      members.forEach(MemberRun::kill);
      Thread.currentThread().interrupt();
    }
    orphanKiller.close();
  }
}
