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
      @ForAll("bounds") WatchConfig config, @ForAll("play") List<RandomScenario.Action> actions) {
    NaiveSource source = new NaiveSource(config);
    RandomScenario play = new RandomScenario(config, source, source.world.hub);
    actions.forEach(play::act);
    play.finish();
  }

  @Property(tries = 800)
  void everyStreamMatchesTheModelOverARealStore(
      @ForAll("bounds") WatchConfig config, @ForAll("play") List<RandomScenario.Action> actions) {
    try (StoreSource source = new StoreSource(config)) {
      RandomScenario play = new RandomScenario(config, source, source.hub);
      actions.forEach(play::act);
      play.finish();
    }
  }

  /** A naive store; every revision is published at once. */
  private static final class NaiveSource implements RandomScenario.Source {
    final HubFixture world;

    NaiveSource(WatchConfig config) {
      world = new HubFixture(config);
    }

    @Override
    public void write(NaiveHistory.Write... writes) {
      world.write(writes);
    }

    @Override
    public void publishAll() {}

    @Override
    public void writeUnseen(NaiveHistory.Write... writes) {
      world.history.apply(writes);
    }

    @Override
    public void compact(long revision) {
      world.history.compact(revision);
    }

    @Override
    public void compactStep(int work) {}

    @Override
    public long revision() {
      return world.history.revision();
    }

    @Override
    public long compactRevision() {
      return world.history.compactRevision();
    }

    @Override
    public StreamCheck.Truth truth() {
      return world.history;
    }
  }
}
