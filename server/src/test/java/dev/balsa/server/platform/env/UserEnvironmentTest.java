package dev.balsa.server.platform.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class UserEnvironmentTest {

  @Test
  void aCommandOfAMemberDoesNotGetTheJoinSecret() {
    ProcessBuilder command = new ProcessBuilder("true");
    command.environment().clear();
    command.environment().put("ETCD_BALSA_JOIN_SECRET", "hidden");
    command.environment().put("BALSA_EMBEDDED_JOIN_SECRET_VALUE", "hidden");
    command.environment().put("HOME", "/home/own");
    assertEquals(
        Map.of("HOME", "/home/own"), UserEnvironment.withoutJoinSecret(command).environment());
  }

  @Test
  void aCommandOfTheUserGetsTheVariablesAsTheyWereBeforeTheLauncher() {
    ProcessBuilder command = new ProcessBuilder("true");
    command.environment().clear();
    command.environment().put("LC_ALL", "C.UTF-8");
    command.environment().put("LD_PRELOAD", "libjemalloc.so.2");
    command.environment().put("MALLOC_CONF", "dirty_decay_ms:1000");
    command.environment().put("HOME", "/home/own");
    Properties properties = new Properties();
    properties.setProperty("balsa.caller.LC_ALL", "=de_DE.ISO-8859-1");
    properties.setProperty("balsa.caller.LD_PRELOAD", "");
    properties.setProperty("balsa.caller.MALLOC_CONF", "=");
    properties.setProperty("balsa.launcher", "balsa");
    assertEquals(
        Map.of("LC_ALL", "de_DE.ISO-8859-1", "MALLOC_CONF", "", "HOME", "/home/own"),
        UserEnvironment.restore(command, properties).environment());
  }
}
