package dev.balsa.client;

/**
 * Thrown when a request was sent but no response arrived. It may have taken effect, or may still do
 * so. Also thrown for {@code database space exceeded} from etcd, which executes the write that
 * crosses its quota.
 *
 * <p>With Balsa, a write whose response was lost is repeated, and takes effect once. It still ends
 * with this exception in these cases:
 *
 * <ul>
 *   <li>The timeout passes first.
 *   <li>The write was sent without an ID, because the cluster issued none in time or refused two.
 *   <li>The cluster was restored from a backup meanwhile, or authentication was switched on or off.
 *   <li>The cluster has dropped its record of the write. It keeps a record for about ten minutes,
 *       and has room for about 17,000 (4 MiB of heap). A client needs one for each write that it
 *       has under way at once. If clients need more records than that within 30 s, the cluster can
 *       no longer tell whether it has seen a new write before. Any write whose first attempt gets
 *       no answer can then end this way.
 *   <li>The retry is refused because the store is full or a permission was withdrawn.
 *   <li>The write asks for ranges or previous values that have been compacted since. The message
 *       then says that it was executed.
 * </ul>
 *
 * <p>After any error from a proxy, the member may still have had the request, so a write without an
 * ID ends in this way, too.
 */
public final class OutcomeUnknownException extends BalsaException {

  private static final long serialVersionUID = 1L;

  OutcomeUnknownException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  BalsaException copy() {
    return new OutcomeUnknownException(getMessage(), reason());
  }
}
