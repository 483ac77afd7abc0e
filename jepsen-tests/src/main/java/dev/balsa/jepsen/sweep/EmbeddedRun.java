package dev.balsa.jepsen.sweep;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedState;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An {@link EmbeddedBalsa} of one member, which starts again by itself after a failure. */
final class EmbeddedRun implements MemberRun {

  private final MemberThreads threads;
  private final CompletableFuture<EmbeddedBalsa> balsa;
  private final CompletableFuture<?> started;
  private volatile EmbeddedState announced;

  EmbeddedRun(Map<String, String> flags, MemberThreads threads) {
    this.threads = threads;
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder();
    flags.forEach(builder::flag);
    builder.listen(URI.create(flags.get("listen-client-urls")).getPort());
    balsa = threads.call(builder::startAsync);
    started = balsa.thenCompose(EmbeddedBalsa::ready);
    Optional.ofNullable(balsa.exceptionally(refused -> null).join())
        .ifPresent(each -> each.onStateChange(change -> announced = change.state()));
  }

  private Optional<EmbeddedBalsa> created() {
    return Optional.ofNullable(balsa.exceptionally(refused -> null).getNow(null));
  }

  @Override
  public CompletableFuture<?> started() {
    return started;
  }

  @Override
  public Optional<Throwable> failure() {
    return created().flatMap(EmbeddedBalsa::failure);
  }

  @Override
  public boolean isRunning() {
    return created().filter(each -> each.state() == EmbeddedState.RUNNING).isPresent();
  }

  @Override
  public boolean hasAnnouncedItsState() {
    return created().filter(each -> each.state() != announced).isEmpty();
  }

  @Override
  public CompletableFuture<?> stop() {
    return threads.call(
        () -> {
          Optional.ofNullable(balsa.exceptionally(refused -> null).join())
              .ifPresent(EmbeddedBalsa::close);
          return null;
        });
  }
}
