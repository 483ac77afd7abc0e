/**
 * Embeds a whole Balsa cluster in a JVM, for applications that want a store of their own and for
 * tests.
 *
 * <pre>{@code
 * try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start()) {
 *   balsa.client().kv().put("a", "1").await();
 *   balsa.faults().kill(balsa.leader().orElseThrow());
 *   balsa.client().kv().get("a").await();               // the other two go on
 * }
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * <p>An embedded member is the same {@link dev.balsa.server.BalsaServer} as a standalone one, on
 * another {@link dev.balsa.server.ServerPlatform}:
 *
 * <pre>
 *                    standalone          embedded                           embedded, breakable
 *   clients          port                in-process transport (and port)    the same, behind a FaultGate
 *   other members    peer port           LocalNetwork                       LocalNetwork, with cuts
 *   log              FileDisk            MemoryDisk, or FileDisk            FillableDisk over MemoryDisk
 *   store            RocksDB             heap, or RocksDB                   heap
 *   clock            the machine's       the machine's                      ShiftedClock
 *   threads          its own             its own, logging to the embedder   the same, behind a FaultGate
 * </pre>
 *
 * <p>The server itself therefore contains no code for fault injection; {@link
 * dev.balsa.embedded.Faults} injects all faults from outside.
 *
 * <p>A simulated crash stops the log and the store at the same moment, while no work is in
 * progress. The next start finds what had been synced by then.
 *
 * <p>Gets of up to 16 current keys that are {@code serializable()} or have a {@code maxStaleness}
 * run on the calling thread, and may read the disk. The console and the JSON gateway of a member
 * that joins are off unless you set the flag {@code balsa-console}.
 */
@NullMarked
package dev.balsa.embedded;

import org.jspecify.annotations.NullMarked;
