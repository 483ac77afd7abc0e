package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The simplest way to store many keys: a loop that does not wait for responses. */
class ManyPutsTest {

  /** More than the request queue holds, so that the loop has to wait. */
  private static final int KEYS = 25_000;

  @Test
  void aLoopThatIgnoresResponsesStoresEveryKey() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        BalsaClient client = balsa.clientBuilder().build()) {
      List<Reply<PutResult>> replies = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        replies.add(client.kv().put("k" + i, "value"));
      }
      replies.forEach(Reply::await);
      assertEquals(KEYS, client.kv().get(Get.prefix("k").countOnly()).await().count());
    }
  }

  @Test
  void aNonBlockingClientRejectsRequestsWhenTheQueueIsFull() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        BalsaClient client = balsa.clientBuilder().refuseWhenBusy().build()) {
      balsa.member(0).stop();
      List<Reply<PutResult>> replies = new ArrayList<>();
      do {
        replies.add(client.kv().put("k", "value"));
      } while (!replies.get(replies.size() - 1).isCompletedExceptionally()
          && replies.size() < KEYS);
      assertThrows(RetryLaterException.class, () -> replies.get(replies.size() - 1).await());
    }
  }
}
