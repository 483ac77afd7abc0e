package dev.balsa.tools.localcluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The running members, and the handling of their events. Thread-safe. */
final class RunningCluster implements MemberRun.Listener, TypedKeys.Actions, AutoCloseable {
  private static final int RESTART_MILLIS = 1_000;
  private static final String NEEDS_JOIN = "the members run without --balsa-join";

  private final List<String> server;
  private final List<String> flags;
  private final MemberTerminal terminal;
  private final boolean restarts;
  private final OrphanKiller orphanKiller;
  private final List<MemberRun> members = new CopyOnWriteArrayList<>();
  private final Set<Integer> ready = new TreeSet<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile Layout layout;
  private boolean bannerShown;

  RunningCluster(
      Layout layout,
      List<String> server,
      List<String> flags,
      boolean restarts,
      MemberTerminal terminal)
      throws IOException {
    this.layout = layout;
    this.server = List.copyOf(server);
    this.flags = List.copyOf(flags);
    this.terminal = terminal;
    this.restarts = restarts;
    orphanKiller = new OrphanKiller();
    for (int member : layout.numbers()) {
      describe(member);
    }
    for (MemberRun member : members) {
      member.start();
    }
  }

  private void describe(int member) {
    members.add(new MemberRun(member, () -> command(member), terminal, orphanKiller, this));
  }

  /** Built for each start, so that the join list has the members that were added since. */
  private List<String> command(int member) {
    List<String> command = new ArrayList<>(server);
    command.addAll(layout.flags(member, flags));
    return command;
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
      if (layout.joins()) {
        terminal.info("  balsactl --endpoints " + layout.endpoints() + " cluster status");
      }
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
    if (layout.members() > layout.voters()) {
      return "%d of %d members are left: while most of the %d voters run, an observer replaces a"
              .formatted(alive, layout.members(), layout.voters())
          + " lost voter after the voter timeout";
    }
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
  public int members() {
    return members.size();
  }

  @Override
  public void add() throws IOException {
    Layout larger = layout.withMembers(layout.members() + 1);
    int member = larger.members();
    String obstacle =
        !layout.joins()
            ? NEEDS_JOIN
            : larger.problem() != null ? "no port is left for it" : larger.portInUse(member);
    if (obstacle != null) {
      terminal.warn("cannot add " + larger.name(member) + ": " + obstacle);
      return;
    }
    describe(member);
    layout = larger;
    terminal.info(
        "%s: starting with an empty disk; clients reach it at 127.0.0.1:%d"
            .formatted(larger.name(member), larger.clientPort(member)));
    run(member).start();
  }

  @Override
  public void wipe(int member) throws IOException {
    if (!layout.joins()) {
      terminal.warn("cannot wipe " + layout.name(member) + ": " + NEEDS_JOIN);
      return;
    }
    terminal.info(
        "kill -9 %s; deleting %s; starting it again"
            .formatted(layout.name(member), layout.directory(member)));
    run(member).wipe(layout.directory(member));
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
