/**
 * The periodic tasks that keep room for writes, in the store's quota and in the heap. Every member
 * measures and reports ({@link dev.balsa.server.member.space.SpaceMonitor}); only the leader
 * compacts, as {@link dev.balsa.server.member.space.CompactionPolicy} decides.
 *
 * <p>A voter with {@code --balsa-early-compaction} asks for a compaction when its history is larger
 * than the room that is left below nine tenths of its quota. History that it would compact early
 * does not count for the warning at three quarters. While a member is still freeing space, it
 * answers writes with {@code too many requests}, and raises no new alarm.
 *
 * <p>The settings of a voter still apply while it is down. Members that have never learned that
 * voter's settings compact nothing for five minutes after their start.
 *
 * <p>If the quotas differ, writes through the other members can fill a member beyond its smaller
 * one. Its log, the status and an alert then warn. A voter raises {@code NOSPACE} for the whole
 * cluster once a client writes to it.
 *
 * <p>Removing compacted versions takes a fifth of the time of the thread that applies writes, if
 * that thread is busy. If the next compaction is requested before the removal has finished, the
 * removal takes at least half and slows the writers down, unless you have configured a slower pace
 * than the default. Removal is cheapest if few versions outlive a compaction, as with counters and
 * queues, because long runs of old versions are deleted at once.
 *
 * <p>Outside the quota, the leader keeps more log for a member that lags: up to eight times the
 * size of the store, but never more than half of the free space. A member also keeps a cache in an
 * unlinked file. It takes at most twice the size of the store, 8 GiB, or a tenth of the free space,
 * and is freed when the disk fills up.
 *
 * <p>An embedded member compacts early by default, unless it is given a retention or a compaction
 * mode. Without a directory and a quota of your own, only a retention turns that off. An embedded
 * member raises no {@code NOSPACE} in the log: it refuses the application's writes at 95 % of its
 * quota, and admits {@link dev.balsa.server.member.heap.CoordinationWrites} with values of up to 8
 * KiB until 125 % of the quota, or of a store that was larger already. The results that finish
 * tasks get half of that excess. While it is full, the history is compacted whenever it takes a
 * twentieth of the quota, or a thirty-second of the heap share.
 */
package dev.balsa.server.member.space;
