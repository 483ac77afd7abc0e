/**
 * Compares two states of a key range and restores the older one.
 *
 * <pre>
 *   State       the keys of a cluster at a revision; the older state may come from another cluster
 *   KeyPattern  a pattern with stars that selects keys
 *   Listing     the keys of a range, page by page, without values
 *   Comparison  two listings side by side; reads values only where they differ      -&gt; Difference
 *   Undo        reverts differences, in transactions that never overwrite a concurrent write
 * </pre>
 *
 * <p>Memory does not grow with the number of keys. Everything uses etcd's own API, so it works with
 * an etcd, too.
 */
package dev.balsa.tools.history;
