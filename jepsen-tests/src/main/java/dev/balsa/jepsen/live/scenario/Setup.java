package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Settings for scenarios.
 *
 * @param program the launcher of the server
 * @param etcd the etcd for scenarios with both kinds of members
 * @param balsautl the program that restores snapshots
 * @param keys number of keys before random faults begin
 * @param rounds repetitions of a scenario's fault; 0: the scenario's own number
 * @param isShort whether to use smaller numbers everywhere, for a build
 * @param seed of all random choices
 * @param directory for data, logs and histories
 * @param progress receives a line for every event
 * @param tls the certificates of a run over TLS; null: without
 * @param sampleSeconds seconds between two looks at the memory in a run over TLS
 * @param features those of a cluster under random faults
 */
public record Setup(
    Path program,
    Path etcd,
    Path balsautl,
    int keys,
    int rounds,
    boolean isShort,
    long seed,
    Path directory,
    Consumer<String> progress,
    TlsFiles tls,
    int sampleSeconds,
    Set<Feature> features) {

  boolean has(Feature feature) {
    return features.contains(feature);
  }
}
