package dev.balsa.embedded;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.List;
import java.util.function.Consumer;

/** Connects one member to the others in the same JVM. */
final class LocalLink implements PeerLink {

  private final LocalNetwork network;
  private final PeerHost self;
  private final Environment environment;
  private final Consumer<PeerHost> onTick;

  LocalLink(
      LocalNetwork network, PeerHost self, Environment environment, Consumer<PeerHost> onTick) {
    this.onTick = onTick;
    this.network = network;
    this.self = self;
    this.environment = environment;
  }

  @Override
  public void send(List<Message> messages) {
    messages.forEach(message -> network.send(self, message));
  }

  @Override
  public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
    if (!environment.execute(() -> network.transferSnapshot(self, message, snapshot))) {
      snapshot.close();
      self.snapshotEnded(message.to(), false);
    }
  }

  @Override
  public void setMembers(Members members) {
    // every member is a method call away
  }

  @Override
  public void tick() {
    network.alive(self);
    onTick.accept(self);
  }

  @Override
  public boolean isConnected(long memberId) {
    return network.reachable(self, memberId) != null;
  }

  @Override
  public long connectedTicks(long memberId) {
    return isConnected(memberId) ? Long.MAX_VALUE : 0;
  }

  @Override
  public PeerQueryService queriesTo(long memberId) {
    PeerHost member = network.reachable(self, memberId);
    return member == null ? PeerQueryService.UNREACHABLE : member;
  }

  @Override
  public void close() {
    network.leave(self);
  }
}
