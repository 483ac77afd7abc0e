package dev.balsa.jepsen.apps;

import dev.balsa.client.LocalChannelFactory;
import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SimRandom;
import io.grpc.ManagedChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The member in an application's process. The application pauses with it. When the member ends, the
 * application either dies, too, or uses the other members until it is back.
 */
final class EmbeddedHome implements LocalChannelFactory {

  final String url;
  private final Application application;
  private final SimRandom random;
  private final List<Runnable> listeners = new ArrayList<>();

  /** Null while the member is down. */
  private MemberProcess member;

  private boolean paused;

  EmbeddedHome(Application application, String url, SimRandom random) {
    this.application = application;
    this.url = url;
    this.random = random;
    member = application.run.cluster.processAt(url);
  }

  /** Follows the state of the member; called after every event. */
  void follow() {
    MemberProcess before = member;
    if (member == null || !member.isAlive()) {
      member = application.run.cluster.processAt(url);
    }
    if (before != null
        && member != before
        && !application.run.settings.isFailover()
        && random.nextBoolean()) {
      application.kill();
    }
    if (member != before) {
      listeners.forEach(application.process::execute);
    }
    if (paused != (member != null && !member.isRunning())) {
      paused = !paused;
      if (paused) {
        application.process.pause();
      } else {
        application.process.resume();
      }
    }
  }

  @Override
  public Optional<Outage> outage() {
    if (member != null) {
      return Optional.empty();
    }
    return Optional.of(new Outage("the member is down", Optional.empty(), false, otherMembers()));
  }

  @Override
  public List<String> otherMembers() {
    return application.run.cluster.urls().stream().filter(each -> !each.equals(url)).toList();
  }

  @Override
  public boolean handles(String endpoint) {
    return url.equals(endpoint);
  }

  @Override
  public ManagedChannelBuilder<?> builderFor(String endpoint) {
    throw new UnsupportedOperationException("the environment opens the channels");
  }

  @Override
  public void addListener(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(Runnable listener) {
    listeners.remove(listener);
  }
}
