package dev.balsa.server.member.leases;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/** Receives the list of leases. Exactly one method is called, once; neither may block. */
public interface LeaseListReply {

  /** The ids, those that expire first in front. */
  void leases(long revision, List<Long> ids);

  /** The request failed. */
  void failed(EtcdError error);
}
