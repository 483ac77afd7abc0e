package dev.balsa.embedded;

import dev.balsa.api.GrpcThreads;
import dev.balsa.client.BalsaClient;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.logging.Log;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** The members of an {@link EmbeddedBalsa}, which start and stop together. Thread-safe. */
record MemberGroup(
    EmbeddedSettings settings,
    EmbeddedThreads threads,
    ParallelStart starter,
    List<EmbeddedMember> members,
    MemberStates states,
    Optional<Faults> faults,
    ScheduledExecutorService channelTimer) {

  MemberGroup {
    members = List.copyOf(members);
  }

  /** Starts the members for the first time, and returns when they serve clients. */
  void start(boolean async) {
    try {
      if (settings.directory().isPresent()) {
        threads.run("check", () -> DirectoryCheck.beforeStart(settings.directory().get(), members));
      }
    } catch (RuntimeException | Error e) {
      members.forEach(member -> member.lifecycle().failed(e));
      throw e;
    }
    if (settings.joins()) {
      StartAdvice.start(starter, members.get(0), async);
    } else {
      starter.startAll(members.stream().map(EmbeddedMember::lifecycle).toList());
    }
  }

  void startInBackground(Runnable onReady, Consumer<Throwable> onFailure) {
    threads.spawn(
        "background-start",
        () -> {
          try {
            start(true);
            onReady.run();
          } catch (RuntimeException | Error e) {
            HeapProbe.awaitRoom(); // or the application would never learn the outcome
            for (EmbeddedMember member : members) {
              if (e instanceof OutOfMemoryError && member.state() == EmbeddedState.STARTING) {
                member.lifecycle().failed(e);
              }
            }
            if (!states.isClosed()) { // the application may not look at the outcome
              Log.writeError(settings.log(), "the embedded member cannot start", e);
            }
            onFailure.accept(e);
          }
        });
  }

  BalsaClient.Builder clientBuilder() {
    BalsaClient.Builder builder =
        settings
            .observed()
            .map(ObservedCluster::clientBuilder)
            .orElseGet(BalsaClient::builder)
            .endpoints(
                members.stream()
                    .map(member -> member.addresses().clientUrl())
                    .toArray(String[]::new));
    builder = settings.login().apply(builder);
    if (InProcessTransport.isUsable()) {
      if (settings.joins()) {
        builder.tls(EmbeddedTls.forOtherMembers(members.get(0).config()));
      }
      return builder.channels(new MemberChannels(settings, members, states, channelTimer));
    }
    if (JoinSettings.securesClients(members.get(0).config())) {
      return builder.tls(EmbeddedTls.forOtherMembers(members.get(0).config()));
    }
    return settings.clientScheme().equals("https") ? builder.tls(EmbeddedTls.of(members)) : builder;
  }

  /** Stops the members for good, and deletes their temporary files. */
  void close() {
    states.close();
    faults.ifPresent(Faults::resumeAll);
    Map<String, EmbeddedThreads.Step> steps = new LinkedHashMap<>();
    members.forEach(
        member -> steps.put("stop " + member.name(), member.lifecycle()::stopWithCluster));
    try {
      threads.runAll(steps);
      settings
          .observed()
          .ifPresent(cluster -> threads.run("leave", () -> members.get(0).leave(cluster)));
    } finally {
      GrpcThreads.end(channelTimer);
      settings.heapFiles().delete();
    }
  }
}
