package dev.balsa.watch;

import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Random writes, creates, cancels, compactions, snapshots, and slow and stalling transports: every
 * stream gets exactly the messages that a naive model expects from the full history.
 */
class WatchPropertyTest {

  @Provide
  Arbitrary<List<RandomScenario.Action>> play() {
    return RandomScenario.plays();
  }

  @Provide
  Arbitrary<WatchConfig> bounds() {
    return RandomScenario.bounds();
  }

  @Property(tries = 1500)
  void everyStreamMatchesTheModel(
      @ForAll("bounds") WatchConfig config,
      @ForAll("play") List<RandomScenario.Action> actions,
      @ForAll boolean background) {
    NaiveSource source = new NaiveSource(config);
    RandomScenario play = new RandomScenario(config, source, source.fixture.hub, background);
    actions.forEach(play::act);
    play.finish();
  }

  @Property(tries = 800)
  void everyStreamMatchesTheModelOverARealStore(
      @ForAll("bounds") WatchConfig config,
      @ForAll("play") List<RandomScenario.Action> actions,
      @ForAll boolean background) {
    try (StoreSource source = new StoreSource(config)) {
      RandomScenario play = new RandomScenario(config, source, source.hub, background);
      actions.forEach(play::act);
      play.finish();
    }
  }

  /** A naive store; every revision is published at once. */
  private static final class NaiveSource implements RandomScenario.Source {
    final HubFixture fixture;

    NaiveSource(WatchConfig config) {
      fixture = new HubFixture(config);
    }

    @Override
    public void write(NaiveHistory.Write... writes) {
      fixture.write(writes);
    }

    @Override
    public void publishAll() {}

    @Override
    public void writeUnseen(NaiveHistory.Write... writes) {
      fixture.history.apply(writes);
    }

    @Override
    public void compact(long revision) {
      fixture.history.compact(revision);
    }

    @Override
    public void compactStep(int work) {}

    @Override
    public long revision() {
      return fixture.history.revision();
    }

    @Override
    public long compactRevision() {
      return fixture.history.compactRevision();
    }

    @Override
    public StreamCheck.Truth truth() {
      return fixture.history;
    }
  }
}
