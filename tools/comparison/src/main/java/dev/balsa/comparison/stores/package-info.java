/**
 * Compares embedded Balsa with SOFAJRaft's RheaKV, from a cold start until the code is compiled.
 *
 * <p>{@link dev.balsa.comparison.stores.StoreComparison} runs a {@code StoreTrial} for each column
 * in turn, and then lets them take turns at puts through a map. A trial starts three processes of {@link dev.balsa.comparison.stores.StoreInstance},
 * each an application with a member inside, on 127.0.0.1 only.
 */
package dev.balsa.comparison.stores;
