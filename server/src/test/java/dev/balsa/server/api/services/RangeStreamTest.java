package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.allKeys;
import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RangeStreamResponse;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RangeStreamTest {

  private static final int KEYS = 95;

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.channel);

  @Test
  void sendsTheWholeRangeInPagesThatGrow() {
    putKeys();
    List<RangeResponse> pages = pages(allKeys().build());
    assertEquals(List.of(10, 20, 40, 25), pages.stream().map(RangeResponse::getKvsCount).toList());
    assertEquals(kv.range(allKeys().build()).getKvsList(), keyValues(pages));
  }

  @Test
  void sendsHeaderMoreAndCountOnlyInTheLastPage() {
    putKeys();
    List<RangeResponse> pages = pages(allKeys().setLimit(30).build());
    assertEquals(30, keyValues(pages).size());
    RangeResponse last = pages.remove(pages.size() - 1);
    assertEquals(KEYS, last.getCount());
    assertTrue(last.getMore());
    assertEquals(KEYS + 1, last.getHeader().getRevision());
    assertEquals(DirectReplica.MEMBER_ID, last.getHeader().getMemberId());
    for (RangeResponse page : pages) {
      assertFalse(page.hasHeader());
      assertFalse(page.getMore());
      assertEquals(0, page.getCount());
    }
  }

  @Test
  void aPageEndsWithTheValueThatMakesItLarge() {
    ByteString large = ByteString.copyFrom(new byte[60_000]);
    for (int i = 0; i < 16; i++) {
      kv.put(putOf("k" + (char) ('a' + i), "").setValue(large).build());
    }
    List<RangeResponse> pages = pages(allKeys().build());
    assertEquals(List.of(5, 5, 5, 1), pages.stream().map(RangeResponse::getKvsCount).toList());
  }

  @Test
  void readsAtTheRevisionAskedFor() {
    putKeys();
    assertEquals(3, keyValues(pages(allKeys().setRevision(4).build())).size());
  }

  @Test
  void sendsOneMessageForACountOrAKeyOrNothing() {
    putKeys();
    List<RangeResponse> count = pages(allKeys().setCountOnly(true).build());
    assertEquals(1, count.size());
    assertEquals(KEYS, count.get(0).getCount());
    assertEquals(0, count.get(0).getKvsCount());
    List<RangeResponse> single = pages(rangeOf("key05").build());
    assertEquals(1, single.size());
    assertEquals(1, single.get(0).getCount());
    List<RangeResponse> none = pages(rangeOf("zzz").build());
    assertEquals(1, none.size());
    assertTrue(none.get(0).hasHeader());
  }

  @Test
  void sortsByATargetThatIsNamedWithoutAnOrder() {
    putKeys();
    kv.put(putOf("key03", "").build());
    for (RangeRequest.SortTarget target : RangeRequest.SortTarget.values()) {
      if (target != RangeRequest.SortTarget.UNRECOGNIZED) {
        for (int limit : new int[] {0, 7, 40}) {
          RangeRequest request = allKeys().setSortTarget(target).setLimit(limit).build();
          List<RangeResponse> pages = pages(request);
          RangeResponse whole = kv.range(request);
          assertEquals(whole.getKvsList(), keyValues(pages), target + " " + limit);
          assertEquals(whole.getCount(), pages.get(pages.size() - 1).getCount());
          assertEquals(whole.getMore(), pages.get(pages.size() - 1).getMore());
        }
      }
    }
  }

  @Test
  void rejectsUnsupportedOptions() {
    fails(EtcdError.EMPTY_KEY, () -> pages(RangeRequest.getDefaultInstance()));
    fails(EtcdError.INVALID_SORT_OPTION, () -> pages(allKeys().setSortOrderValue(9).build()));
    fails(
        EtcdError.RANGE_STREAM_SORT_ORDER,
        () -> pages(allKeys().setSortOrder(RangeRequest.SortOrder.DESCEND).build()));
    fails(
        EtcdError.RANGE_STREAM_REVISION_FILTER,
        () -> pages(allKeys().setMinModRevision(1).build()));
    fails(EtcdError.FUTURE_REV, () -> pages(allKeys().setRevision(50).build()));
  }

  private void putKeys() {
    for (int i = 0; i < KEYS; i++) {
      kv.put(putOf(String.format("key%02d", i), "v").build());
    }
  }

  private List<RangeResponse> pages(RangeRequest request) {
    List<RangeResponse> pages = new ArrayList<>();
    kv.rangeStream(request)
        .forEachRemaining((RangeStreamResponse response) -> pages.add(response.getRangeResponse()));
    return pages;
  }

  private static List<dev.balsa.api.KeyValue> keyValues(List<RangeResponse> pages) {
    return pages.stream().flatMap(page -> page.getKvsList().stream()).toList();
  }
}
