package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairSemaphoreTest {
  private final FairSemaphore semaphore = new FairSemaphore(10);
  private final List<Integer> granted = new ArrayList<>();

  @Test
  void permitsAreGrantedInOrderAndACancelledOneIsSkipped() {
    List<FairSemaphore.Permit> permits = Stream.of(6, 7, 1, 99).map(this::acquire).toList();
    assertEquals(List.of(6), granted);

    permits.get(1).release();
    permits.get(0).release();
    permits.get(0).release();
    assertEquals(List.of(6, 1), granted);

    permits.get(2).release();
    assertEquals(List.of(6, 1, 99), granted);
  }

  @Test
  void stepsThatReleaseTheirPermitDoNotNest() {
    FairSemaphore.Permit first = acquire(10);
    for (int i = 0; i < 50_000; i++) {
      FairSemaphore.Permit next = semaphore.permit(10);
      next.acquire(next::release);
    }
    acquire(1);

    first.release();

    assertEquals(List.of(10, 1), granted);
  }

  private FairSemaphore.Permit acquire(int weight) {
    FairSemaphore.Permit permit = semaphore.permit(weight);
    permit.acquire(() -> granted.add(weight));
    return permit;
  }
}
