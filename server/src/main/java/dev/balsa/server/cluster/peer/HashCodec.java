package dev.balsa.server.cluster.peer;

import dev.balsa.api.HashKVResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.WireExtension;
import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.stub.StreamObserver;

/** Converts a member's hash to and from the response between members. */
final class HashCodec {

  private HashCodec() {}

  /** A reply that answers a call. */
  static HashReply replyTo(StreamObserver<HashKVResponse> observer) {
    return new HashReply() {
      @Override
      public void hash(HashKv hash) {
        hash(hash, false);
      }

      @Override
      public void hash(HashKv hash, boolean independent) {
        HashKVResponse.Builder response =
            HashKVResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(hash.currentRevision()))
                .setHash(hash.hash())
                .setCompactRevision(hash.compactRevision())
                .setHashRevision(hash.hashRevision());
        WireExtension.HASH_INDEPENDENT.set(response, independent ? 1 : 0);
        observer.onNext(response.build());
        observer.onCompleted();
      }

      @Override
      public void failed(EtcdError error) {
        observer.onError(error.asException());
      }
    };
  }

  static void deliver(HashKVResponse response, HashReply reply) {
    HashKv hash =
        new HashKv(
            response.getHash(),
            response.getCompactRevision(),
            response.getHashRevision(),
            response.getHeader().getRevision());
    WireExtension.HASH_INDEPENDENT
        .varintIn(response)
        .ifPresentOrElse(said -> reply.hash(hash, said == 1), () -> reply.hash(hash));
  }
}
