package dev.balsa.client;

import dev.balsa.client.engine.settings.LocalMember;
import java.util.List;
import java.util.Optional;

/** Shows the engine the member behind a {@link LocalChannelFactory}. */
record FactoryMember(LocalChannelFactory factory) implements LocalMember {

  @Override
  public Optional<Outage> outage() {
    return factory
        .outage()
        .map(
            it ->
                new Outage(
                    it.reason(),
                    it.cause().orElse(null),
                    it.permanent(),
                    !it.fallback().isEmpty()));
  }

  @Override
  public Optional<String> missingQuorum() {
    return factory.missingQuorum();
  }

  @Override
  public List<String> otherMembers() {
    return factory.otherMembers();
  }

  @Override
  public boolean handles(String endpoint) {
    return factory.handles(endpoint);
  }
}
