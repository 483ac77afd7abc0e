package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangePartsTest {

  private static final int KEYS = 1_200;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).build();

  private final List<RangeRequest> requested = new ArrayList<>();

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("%04d".formatted(number));
  }

  /** Answers like a server at revision 7 with all keys from 0 to 1,199. */
  private RangeResponse response(RangeRequest request) {
    requested.add(request);
    String from = request.getKey().toStringUtf8();
    int first = Integer.parseInt(from.substring(0, 4)) + (from.length() > 4 ? 1 : 0);
    int end = request.getLimit() == 0 ? KEYS : (int) Math.min(KEYS, first + request.getLimit());
    RangeResponse.Builder response = RangeResponse.newBuilder().setCount(KEYS - first);
    response.getHeaderBuilder().setRevision(7);
    for (int i = first; i < end; i++) {
      response.addKvs(KeyValue.newBuilder().setKey(key(i)));
    }
    return response.setMore(end < KEYS).build();
  }

  @Test
  void manyKeysAreRequestedInPartsAtOneRevision() {
    RangeResponse parts = RangeParts.read(ALL, this::response);
    assertEquals(List.of(0L, 7L, 7L), requested.stream().map(RangeRequest::getRevision).toList());
    assertEquals(response(ALL), parts);
  }

  @Test
  void aLimitHoldsForAllPartsTogether() {
    RangeRequest request = ALL.toBuilder().setLimit(700).build();
    RangeResponse parts = RangeParts.read(request, this::response);
    assertEquals(List.of(500L, 200L), requested.stream().map(RangeRequest::getLimit).toList());
    assertEquals(response(request), parts);
  }

  @Test
  void aRangeInAnotherOrderIsRequestedAtOnce() {
    RangeRequest request =
        ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(700).build();
    assertEquals(700, RangeParts.read(request, this::response).getKvsCount());
    assertEquals(List.of(request), requested);
  }
}
