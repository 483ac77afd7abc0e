package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.cluster.peer.SerialBackgroundWork;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Receives a snapshot of an etcd member's store: {@code length | message | bbolt file up to the
 * end}.
 *
 * <p>The connection's thread queues what it reads, and a background thread writes it to disk. When
 * the queue is too large, reading stops; the sender waits as long as there is some progress every
 * few seconds.
 */
final class EtcdSnapshotReceiver {

  private static final int MAX_WAITING_BYTES = 8 << 20;
  private static final int MAX_MESSAGE_BYTES = 64 << 20;
  private static final byte[] END = {};
  private static final Log LOG = Log.of(EtcdSnapshotReceiver.class);

  private final PeerHost host;
  private final SerialBackgroundWork work;

  /** Turns reading from the connection on or off; called on any thread. */
  private final Consumer<Boolean> reading;

  /**
   * Receives null when the snapshot is durable, else the reason of the failure; called once, on any
   * thread.
   */
  private final Consumer<String> whenDone;

  /** Data to be written to disk. Guards itself and the two fields below. */
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();

  private long waitingBytes;
  private boolean broken;

  // Connection's thread.
  private ByteBuf head = Unpooled.buffer();

  // Used by one background thread at a time.
  private Message message;
  private StoreLocation.Incoming receiver;
  private boolean done;

  EtcdSnapshotReceiver(
      PeerHost host,
      Environment environment,
      Consumer<Boolean> reading,
      Consumer<String> whenDone) {
    this.host = host;
    this.reading = reading;
    this.whenDone = whenDone;
    this.work =
        new SerialBackgroundWork(environment, this::write, failure -> fail(failure.toString()));
  }

  /**
   * Handles received data. Connection's thread.
   *
   * @throws IOException if the data does not start with a SNAPSHOT message
   */
  void arrived(ByteBuf content) throws IOException {
    if (head == null) {
      enqueue(ByteBufUtil.getBytes(content));
      return;
    }
    head.writeBytes(content);
    int start = head.readerIndex();
    if (head.readableBytes() >= Long.BYTES && head.getLong(start) > MAX_MESSAGE_BYTES) {
      throw new IOException("snapshot message too large: " + head.getLong(start) + " bytes");
    }
    byte[] bytes = StreamFrames.readSized(head);
    if (bytes == null) {
      head.readerIndex(start);
      return;
    }
    Message offered = RaftMessageCodec.read(bytes);
    if (offered == null
        || offered.type() != MessageType.SNAPSHOT
        || offered.snapshot() == null
        || offered.to() != host.memberId()) {
      throw new IOException("not a snapshot for this member");
    }
    message = offered; // visible to the background thread, which is woken by the first bytes
    byte[] rest = ByteBufUtil.getBytes(head);
    head.release();
    head = null;
    enqueue(rest);
  }

  /**
   * Handles the end of the request. Connection's thread.
   *
   * @throws IOException if not even the message was complete
   */
  void ended() throws IOException {
    if (head != null) {
      throw new IOException(head.isReadable() ? "unexpected EOF" : "EOF");
    }
    enqueue(END);
  }

  /** Handles a broken connection. */
  void broke() {
    synchronized (waiting) {
      broken = true;
    }
    boolean unused = work.wake();
  }

  private void enqueue(byte[] bytes) {
    boolean full;
    synchronized (waiting) {
      waiting.add(bytes);
      waitingBytes += bytes.length;
      full = waitingBytes > MAX_WAITING_BYTES;
    }
    if (full) {
      reading.accept(false);
    }
    if (!work.wake()) {
      fail("this member is overloaded");
    }
  }

  private void write() {
    while (!done) {
      byte[] next;
      synchronized (waiting) {
        if (broken) {
          waiting.clear();
          next = null;
        } else {
          next = waiting.poll();
          if (next == null) {
            return;
          }
          waitingBytes -= next.length;
        }
      }
      if (next == null) {
        fail("connection lost");
        return;
      }
      try {
        take(next);
      } catch (IOException e) {
        fail(e.getMessage());
      }
      reading.accept(true);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void take(byte[] bytes) throws IOException {
    if (receiver == null) {
      receiver = host.receiveSnapshot(message, StoreLocation.Incoming.ETCD_FILE);
      LOG.info("receiving snapshot from leader", "index", message.snapshot().index());
    }
    if (bytes.length > 0) {
      receiver.write(bytes);
    } else if (bytes == END) {
      receiver.finish();
      done = true;
      whenDone.accept(null);
    }
  }

  private void fail(String reason) {
    if (!done) {
      done = true;
      if (receiver != null) {
        receiver.abort(reason);
      }
      whenDone.accept(reason);
    }
  }
}
