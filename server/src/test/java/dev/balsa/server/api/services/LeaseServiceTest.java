package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.fails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.api.LeaseLeasesResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.PooledLeases;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaseServiceTest {

  private final ServerFixture server = new ServerFixture();
  private final LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(server.channel);

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void choosesAPositiveIdWhereTheClientDoesNot() {
    long first = grant(0, 60).getID();
    long second = grant(0, 60).getID();
    assertTrue(first > 0 && second > 0 && first != second);
  }

  @Test
  void aUsersLeaseNeverGetsTheMarkOfAPooledOneEvenWithTheSameId() {
    LeaseGrantRequest.Builder request = LeaseGrantRequest.newBuilder().setTTL(60);
    WireExtension.POOLED_LEASE.set(request, 1);
    long pooled = leases.leaseGrant(request.build()).getID();
    assertEquals(61, PooledLeases.unmarkedTtl(pooled, 60));
    assertEquals(61, grant(PooledLeases.id(1, 60), 60).getTTL());
    assertEquals(60, grant(PooledLeases.id(2, 60) + 1, 60).getTTL());
  }

  @Test
  void eachOfManyListsAtOnceHasTheLeasesGrantedBeforeIt() throws Exception {
    List<Future<LeaseLeasesResponse>> lists = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      if (i % 10 == 0) {
        grant(1 + i / 10, 60);
      }
      lists.add(
          LeaseGrpc.newFutureStub(server.channel)
              .leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
    }
    for (int i = 0; i < lists.size(); i++) {
      assertTrue(lists.get(i).get().getLeasesCount() > i / 10, "list " + i);
    }
  }

  @Test
  void rejectsGrantsOverQuota() {
    server.replica.hasRoom = false;
    fails(EtcdError.NO_SPACE, () -> grant(2, 9_000_000_001L));
  }

  @Test
  void renewsOneAfterAnother() throws Exception {
    grant(5, 60);
    StreamProbe<LeaseKeepAliveResponse> probe = new StreamProbe<>();
    StreamObserver<LeaseKeepAliveRequest> stream = keepAlive(probe);
    for (long id : new long[] {5, 99, 5}) {
      stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    for (long id : new long[] {5, 99, 5}) {
      LeaseKeepAliveResponse response = probe.next();
      assertEquals(id, response.getID());
      assertEquals(id == 5 ? 60 : 0, response.getTTL());
      assertEquals(1, response.getHeader().getRevision());
    }
    stream.onCompleted();
    assertEquals(Status.Code.OK, probe.status().getCode());
  }

  @Test
  void respondsToRequestsSentBeforeHalfClose() throws Exception {
    StreamProbe<LeaseKeepAliveResponse> probe = new StreamProbe<>();
    StreamObserver<LeaseKeepAliveRequest> stream = keepAlive(probe);
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(99).build());
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(98).build());
    stream.onCompleted();
    assertEquals(99, probe.next().getID());
    assertEquals(98, probe.next().getID());
    assertEquals(Status.Code.OK, probe.status().getCode());
  }

  @Test
  void anErrorEndsTheStreamOfRenewals() throws Exception {
    server.replica.leaseFailure = EtcdError.NOT_PRIMARY_LESSOR;
    StreamProbe<LeaseKeepAliveResponse> probe = new StreamProbe<>();
    keepAlive(probe).onNext(LeaseKeepAliveRequest.newBuilder().setID(5).build());
    probe.endsWith(EtcdError.NOT_PRIMARY_LESSOR);
  }

  private StreamObserver<LeaseKeepAliveRequest> keepAlive(
      StreamObserver<LeaseKeepAliveResponse> observer) {
    return LeaseGrpc.newStub(server.channel).leaseKeepAlive(observer);
  }

  private LeaseGrantResponse grant(long id, long ttl) {
    return leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
  }
}
