package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.WriteCore.Batch;
import dev.balsa.client.WriteCore.Step;
import dev.balsa.client.engine.call.Backlog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order and the sharing of writes, without threads or servers. */
class WriteCoreTest {

  private enum Kind {
    PUT,
    REMOVAL,
    UPDATE
  }

  /** A write that is its own turn. */
  private static final class Write implements WriteCore.Write, WriteCore.Part<Write> {
    private final Bytes key;
    private final Kind kind;
    private boolean ended;

    Write(String key, Kind kind) {
      this.key = Bytes.of(key);
      this.kind = kind;
    }

    @Override
    public Bytes key() {
      return key;
    }

    @Override
    public int bytes() {
      return 10;
    }

    @Override
    public boolean hasEnded() {
      return ended;
    }

    @Override
    public boolean isReady() {
      return kind != Kind.UPDATE;
    }

    @Override
    public boolean removes() {
      return kind == Kind.REMOVAL;
    }

    @Override
    public boolean mayShareWith(Write other) {
      return true;
    }
  }

  private boolean heapIsFull;
  private final WriteCore<Write, Write> core = new WriteCore<>(this::turnOf);

  private Write turnOf(Write first, Write last) {
    if (heapIsFull) {
      throw new OutOfMemoryError("thrown by the test");
    }
    return first;
  }

  private Write submit(String key, Kind kind) {
    Write write = new Write(key, kind);
    core.submitted(write);
    return write;
  }

  private void submitPuts(String prefix, int count) {
    IntStream.range(0, count).forEach(i -> submit(prefix + i, Kind.PUT));
  }

  private Step<Write> proceed() {
    Step<Write> step = new Step<>();
    core.proceed(step);
    return step;
  }

  private static List<Integer> sizes(Step<Write> step) {
    return step.batches.stream().map(each -> each.parts.size()).toList();
  }

  private void answer(Batch<Write> batch) {
    core.answered(batch);
    for (Write each : batch.parts) {
      each.ended = true;
      core.turnEnded(each.key, each);
    }
  }

  @Test
  void aKeyTakesOneTurnAtATimeAndSkipsWritesThatWereCancelled() {
    Write put = submit("k", Kind.PUT);
    submit("k", Kind.PUT).ended = true;
    Write update = submit("k", Kind.UPDATE);
    Batch<Write> first = proceed().batches.get(0);
    assertEquals(List.of(put), first.parts);
    put.ended = true; // its caller has given up, but it may still arrive
    assertEquals(List.of(), proceed().turns);

    answer(first);
    assertEquals(List.of(update), proceed().turns);
    answer(first);
    assertEquals(List.of(), proceed().turns);
  }

  @Test
  void writesWaitWhileEightAreInFlightUntilTheyFillATransaction() {
    submitPuts("a", 8);
    assertEquals(List.of(8), sizes(proceed()));
    submitPuts("b", 99);
    assertEquals(List.of(), sizes(proceed()));
    submitPuts("c", 2);
    assertEquals(List.of(100), sizes(proceed()));
  }

  @Test
  void aRemovalSharesWithNoPutAndIsNotStarvedByThem() {
    submitPuts("a", 8);
    var unused = proceed();
    Write removal = submit("gone", Kind.REMOVAL);
    submitPuts("b", 100);
    Step<Write> step = proceed();
    assertEquals(List.of(1, 100), sizes(step));
    assertEquals(List.of(removal), step.batches.get(0).parts);
  }

  @Test
  void aLargeCallIsSentAsAnswersComeAndCallersGoOnWhenHalfOfTheLimitIsLeft() {
    submitPuts("a", 2 * Backlog.MAX_ENTRIES);
    CompletableFuture<Void> room = core.roomIfFull();
    assertNotNull(room);
    List<Batch<Write>> sent = proceed().batches;
    assertEquals(82, sent.size());

    sent.forEach(this::answer);
    Step<Write> rest = proceed();
    assertNull(rest.room);
    rest.batches.forEach(this::answer);
    assertSame(room, proceed().room);
    assertNull(core.roomIfFull());
  }

  @Test
  void aTurnForWhichThereWasNoMemoryIsTakenNextTime() {
    Write update = submit("k", Kind.UPDATE);
    heapIsFull = true;
    assertThrows(OutOfMemoryError.class, this::proceed);
    heapIsFull = false;
    assertEquals(List.of(update), proceed().turns);
  }
}
