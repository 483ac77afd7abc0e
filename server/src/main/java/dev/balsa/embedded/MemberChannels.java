package dev.balsa.embedded;

import dev.balsa.client.LocalChannelFactory;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.Optional;

/** Connects clients to the members in this JVM, and reports when none of them is running. */
record MemberChannels(EmbeddedSettings settings, List<EmbeddedMember> members, MemberStates states)
    implements LocalChannelFactory {

  @Override
  public ManagedChannelBuilder<?> builderFor(String endpoint) {
    if (settings.hasRemoteMembers()) {
      return members.get(0).channelBuilder(); // also after a sync with the cluster's member list
    }
    return named(endpoint)
        .orElseThrow(() -> new IllegalArgumentException("no member has this address: " + endpoint))
        .channelBuilder();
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
    return members.get(0).quorum().loss();
  }

  @Override
  public List<String> otherMembers() {
    return settings.hasRemoteMembers() ? members.get(0).otherMembers() : List.of();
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
