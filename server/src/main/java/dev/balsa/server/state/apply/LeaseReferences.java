package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.Op;
import java.util.function.LongConsumer;

/** Finds the leases that a log entry may grant, or attach a key to. */
public final class LeaseReferences {

  private LeaseReferences() {}

  /**
   * Passes on the leases in the data of a normal entry, whichever branch of a transaction they are
   * in.
   *
   * @throws InvalidProtocolBufferException if the bytes are not a command
   */
  public static void find(byte[] data, LongConsumer leases) throws InvalidProtocolBufferException {
    if (data.length == 0 || EtcdV2Request.read(data) != null) {
      return;
    }
    Command command = Command.decode(data);
    if (command.kind() == CommandKind.LEASE_GRANT) {
      leases.accept(command.message().getLeaseGrant().getID());
    } else {
      find(command.op(), leases);
    }
  }

  private static void find(Op op, LongConsumer leases) {
    switch (op) {
      case null -> {} // not a command of the key space
      case Op.Put put when put.lease() != 0 -> leases.accept(put.lease());
      case Op.Txn txn -> {
        txn.success().forEach(each -> find(each, leases));
        txn.failure().forEach(each -> find(each, leases));
      }
      case Op.Put _, Op.Range _, Op.Delete _ -> {}
    }
  }
}
