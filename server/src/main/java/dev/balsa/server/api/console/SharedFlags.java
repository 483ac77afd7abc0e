package dev.balsa.server.api.console;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.Setting;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The flags that a new member needs to reach this one, and to protect the data as well. Secrets,
 * paths and commands stay here: the name of a file stands for each.
 */
final class SharedFlags {

  private SharedFlags() {}

  /** Returns the values by the names of their flags; that of a switch is empty. */
  static Map<String, String> of(BalsaConfig config) {
    Map<String, String> flags = new LinkedHashMap<>();
    if (JoinSettings.hasSecret(config)) {
      flags.put(JoinSettings.SECRET_FILE.name(), "secret");
    }
    if (JoinSettings.isOn(config)) {
      flags.put(
          JoinSettings.JOIN.name(),
          JoinSettings.addresses(config).stream()
              .map(Object::toString)
              .collect(Collectors.joining(",")));
      Setting<String> token = ClusterSettings.INITIAL_CLUSTER_TOKEN;
      if (!config.get(token).equals(token.defaultValue())) {
        flags.put(token.name(), config.get(token));
      }
    }
    for (Setting<Boolean> each : List.of(JoinSettings.INSECURE, PeerTlsSettings.PEER_AUTO_TLS)) {
      if (config.get(each)) {
        flags.put(each.name(), "");
      }
    }
    for (Map.Entry<Setting<String>, String> file :
        List.of(
            Map.entry(PeerTlsSettings.PEER_CERT_FILE, "member.crt"),
            Map.entry(PeerTlsSettings.PEER_KEY_FILE, "member.key"),
            Map.entry(PeerTlsSettings.PEER_TRUSTED_CA_FILE, "ca.crt"),
            Map.entry(EncryptionSettings.KEY_FILE, "encryption.key"),
            Map.entry(EncryptionSettings.COMMAND, "./encryption-command"))) {
      if (!config.get(file.getKey()).isEmpty()) {
        flags.put(file.getKey().name(), file.getValue());
      }
    }
    return Collections.unmodifiableMap(flags);
  }
}
