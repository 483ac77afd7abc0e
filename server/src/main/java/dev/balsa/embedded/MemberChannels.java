package dev.balsa.embedded;

import dev.balsa.client.LocalChannelFactory;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** Connects clients to the members in this JVM, and reports when none of them is running. */
record MemberChannels(
    EmbeddedSettings settings,
    List<EmbeddedMember> members,
    MemberStates states,
    ScheduledExecutorService timer)
    implements LocalChannelFactory {

  @Override
  public ManagedChannelBuilder<?> builderFor(String endpoint) {
    return InProcessTransport.withTimer(memberFor(endpoint).channelBuilder(), timer);
  }

  private EmbeddedMember memberFor(String endpoint) {
    if (settings.hasRemoteMembers()) {
      return members.get(0); // also after a sync with the cluster's member list
    }
    return named(endpoint)
        .orElseThrow(() -> new IllegalArgumentException("no member has this address: " + endpoint));
  }

  private Optional<EmbeddedMember> named(String endpoint) {
    return members.stream()
        .filter(member -> member.addresses().clientUrl().equals(endpoint))
        .findFirst();
  }

  @Override
  public boolean handles(String endpoint) {
    return outage().map(down -> down.fallback().isEmpty()).orElse(true)
        || named(endpoint).isPresent();
  }

  @Override
  public Optional<Outage> outage() {
    return states.outage();
  }

  @Override
  public Optional<String> missingQuorum() {
    return members.get(0).lifecycle().quorum().loss();
  }

  @Override
  public List<String> otherMembers() {
    return settings.hasRemoteMembers() ? members.get(0).lifecycle().otherMembers() : List.of();
  }

  @Override
  public void addListener(Runnable listener) {
    states.addClient(listener);
  }

  @Override
  public void removeListener(Runnable listener) {
    states.removeClient(listener);
  }
}
