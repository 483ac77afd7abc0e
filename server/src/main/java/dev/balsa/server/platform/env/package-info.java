/**
 * The interface through which a member gets time, randomness, threads and the disk.
 *
 * <p>Everything that can differ between two runs of the same commands comes from an {@link
 * dev.balsa.server.platform.env.Environment}. The real one ({@link
 * dev.balsa.server.platform.env.SystemEnvironment}) provides the machine's clock, the machine's
 * disk and a daemon thread for each agent. A simulated one provides a virtual clock, a disk that
 * can lose what was not synced, and one loop that calls all agents of all members in turn.
 *
 * <p>An {@link dev.balsa.raft.node.Agent} is a unit of work without a thread of its own:
 *
 * <pre>{@code
 * AgentHandle handle = environment.start(agent);   // calls agent.doWork(nowNanos) again and again
 * queue.offer(item);
 * handle.wake();                                   // cheap when the agent is awake already
 * handle.close();                                  // one last doWork, then onClose; returns when it is over
 * }</pre>
 *
 * <p>Long tasks run in the background, apart from all agents: {@code execute} is for client
 * requests and refuses tasks beyond a limit; {@code maintain} is for the member's own work, which
 * must be done however many clients there are ({@link
 * dev.balsa.server.platform.env.BackgroundTask}).
 *
 * <p>No agent spins: if there is nothing to do, its thread sleeps until it is woken or the agent's
 * deadline comes, so that several members can share two cores.
 */
package dev.balsa.server.platform.env;
