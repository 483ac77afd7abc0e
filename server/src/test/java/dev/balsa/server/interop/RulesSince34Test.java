package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.Event;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where etcd 3.7 and 3.4 differ, Balsa follows 3.7, which the differential test cannot compare. */
class RulesSince34Test {
  private static final ByteString KEY = utf8("k");

  @AutoClose private Subject subject;
  @AutoClose private WireClient client;

  @BeforeEach
  void start() {
    subject = Subjects.newest();
    client = new WireClient(subject.clientPort());
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private Reply send(Message request) {
    return WireClient.await(client.send(request));
  }

  private void put() {
    assertTrue(send(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build()).isOk());
  }

  private WatchTranscript watchFrom(long revision) {
    WatchTranscript transcript = new WatchTranscript("balsa", client);
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(revision).build();
    transcript.send(WatchRequest.newBuilder().setCreateRequest(create).build());
    return transcript;
  }

  @Test
  void invalidSortOptionsAreRejectedAfterTheKeyIsValidated() {
    Reply refused = Reply.error(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid sort option");
    assertEquals(refused, send(RangeRequest.newBuilder().setKey(KEY).setSortOrderValue(3).build()));
    assertEquals(
        refused, send(RangeRequest.newBuilder().setKey(KEY).setSortTargetValue(5).build()));
    assertEquals(
        Reply.error(Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
        send(RangeRequest.newBuilder().setSortTargetValue(5).build()));
  }

  @Test
  void aWatchFromBeforeTheBeginningIsCreatedAndCanceledAtOnce() {
    WatchResponse response = watchFrom(-1).response();
    assertTrue(response.getCreated() && response.getCanceled());
    assertEquals(-1, response.getWatchId());
    assertEquals(
        "etcdserver: mvcc: required revision has been compacted", response.getCancelReason());
    assertEquals(0, response.getCompactRevision());
  }

  @Test
  void aWatchFromTheCompactedRevisionSeesTheDeletionThere() {
    put();
    send(DeleteRangeRequest.newBuilder().setKey(KEY).build());
    assertTrue(
        send(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build()).isOk());
    WatchTranscript transcript = watchFrom(3);
    List<Event> events = transcript.events(transcript.response().getWatchId(), 1);
    assertEquals(Event.EventType.DELETE, events.get(0).getType());
    assertEquals(3, events.get(0).getKv().getModRevision());
  }

  private HashKVResponse hash(long revision) {
    Reply reply = send(HashKVRequest.newBuilder().setRevision(revision).build());
    return assertInstanceOf(HashKVResponse.class, reply.message());
  }

  @Test
  void aCompactedRevisionHasTheHashThatItHadBefore() {
    for (int life = 0; life < 2; life++) {
      for (int i = 1; i <= 9; i++) {
        send(PutRequest.newBuilder().setKey(KEY).setValue(utf8("v" + i)).build());
      }
      send(DeleteRangeRequest.newBuilder().setKey(KEY).build());
    }
    assertEquals(1878872928, hash(11).getHash());
    assertTrue(
        send(CompactionRequest.newBuilder().setRevision(11).setPhysical(true).build()).isOk());
    assertEquals(1878872928, hash(11).getHash());
    assertEquals(-1, hash(11).getCompactRevision());
    assertEquals(11, hash(12).getCompactRevision());
    assertEquals(
        Status.Code.OUT_OF_RANGE, send(HashKVRequest.newBuilder().setRevision(10).build()).code());
  }
}
