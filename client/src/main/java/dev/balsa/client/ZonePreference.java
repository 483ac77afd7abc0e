package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.MemberZone;

/**
 * Finds the members that are in the client's zone and know a leader, so that reads and watches go
 * there, and moves watches back when such a member returns.
 */
final class ZonePreference {

  private final Engine engine;
  private final WatchStreamPool watches;
  private final String zone;

  ZonePreference(Engine engine, WatchStreamPool watches) {
    this.engine = engine;
    this.watches = watches;
    zone = engine.settings().zone();
  }

  void begin() {
    if (!zone.isEmpty()) {
      engine.endpoints().afterEachTick(this::refresh);
    }
  }

  private void refresh() {
    for (Connection each : engine.endpoints().ready()) {
      MemberZone location = each.location();
      if (location.takeQuery(engine.endpoints().clock())) {
        var unused =
            engine
                .status(each.endpoint())
                .whenComplete((status, failure) -> location.locate(zone, status));
      }
    }
    if (engine.endpoints().hasServerInClientZone()) {
      watches.moveToOwnZone();
    }
  }
}
