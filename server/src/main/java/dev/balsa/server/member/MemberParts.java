package dev.balsa.server.member;

import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the list of periodic tasks is built from: a member that is about to run, with those of its
 * own parts that have periodic work.
 *
 * @param cluster the state of the cluster, as far as this member has applied the log
 * @param snapshotCleanup retries the deletion of a store that a snapshot has replaced
 */
public record MemberParts(
    MemberConfig config,
    Environment environment,
    StoreLocation location,
    Metrics metrics,
    MemberApi api,
    PeerLink peers,
    Supplier<ClusterSnapshot> cluster,
    BooleanSupplier isReady,
    HeapMeter heap,
    HeapGuard heapGuard,
    QuotaGuard quota,
    FoundingFormat founding,
    RestoredRevision restoredRevision,
    MemberAttributesPublisher attributes,
    ProfilePublisher profile,
    HealthMonitor health,
    Autopilot autopilot,
    PromotionAnswers promotions,
    RemovalClaims claims,
    DuplicateGuard duplicates,
    Runnable snapshotCleanup) {}
