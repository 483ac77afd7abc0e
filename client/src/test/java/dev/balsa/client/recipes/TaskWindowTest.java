package dev.balsa.client.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Bytes;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A window against a model of the store, whose events and pages arrive late. */
class TaskWindowTest {

  private static final int CAPACITY = 4;
  private static final TaskState STATE = TaskState.of("uid", null, null).dueAt(0, 0);

  @Test
  void aWorkerFindsEveryTaskThatItCanRunAndKeepsFewInMemory() {
    long first = Long.getLong("fuzz.seed", 1);
    for (long seed = first; seed < first + 500; seed++) {
      Model model = new Model(new Random(seed));
      for (int i = 0; i < 200; i++) {
        model.change();
        model.proceed();
        assertTrue(model.window.first().size() <= 2 * CAPACITY, "seed " + seed);
      }
      for (int i = 0; i < 2_000; i++) {
        model.proceed();
      }
      List<KeyValue> left = model.store.values().stream().filter(Model::isRunnable).toList();
      assertEquals(List.of(), left, "seed " + seed);
    }
  }

  private static final class Model {
    private final Random random;
    private final NavigableMap<Bytes, KeyValue> store = new TreeMap<>();
    private final Deque<KeyValue> events = new ArrayDeque<>();
    private final TaskWindow window =
        new TaskWindow("t/", CAPACITY, kv -> Optional.of(STATE).filter(_ -> isRunnable(kv)));
    private long revision;
    private Bytes pageFrom;
    private GetResult page;

    private Model(Random random) {
      this.random = random;
    }

    private static boolean isRunnable(KeyValue task) {
      return task.modRevision() % 4 != 0;
    }

    private void change() {
      write(Bytes.of("t/" + (100 + random.nextInt(60))), random.nextInt(4) > 0);
    }

    private void write(Bytes key, boolean put) {
      KeyValue change = new KeyValue(key, Bytes.EMPTY, 0, ++revision, put ? 1 : 0, 0);
      store.compute(key, (_, _) -> put ? change : null);
      events.add(change);
    }

    private void proceed() {
      for (int n = random.nextInt(4); n > 0 && !events.isEmpty(); n--) {
        KeyValue event = events.remove();
        if (event.version() > 0) {
          window.put(event);
        } else {
          window.removeOlder(event);
        }
      }
      switch (random.nextInt(3)) {
        case 0 -> window.first().stream().findFirst().ifPresent(this::claim);
        case 1 -> window.nextPage().ifPresent(range -> pageFrom = range.key());
        default -> readOrDeliverPage();
      }
    }

    private void claim(TaskWindow.Candidate candidate) {
      window.remove(candidate);
      KeyValue stored = store.get(candidate.key());
      if (stored != null && stored.modRevision() == candidate.revision()) {
        write(candidate.key(), false);
      }
    }

    private void readOrDeliverPage() {
      if (page != null) {
        window.loaded(page);
        page = null;
      } else if (pageFrom != null) {
        var rest = store.tailMap(pageFrom).values();
        page =
            new GetResult(null, rest.stream().limit(CAPACITY).toList(), rest.size() > CAPACITY, 0);
        pageFrom = null;
      }
    }
  }
}
