package dev.balsa.server.api.wire;

import dev.balsa.server.api.audit.JsonLine;

/**
 * {@code LeaseGrantResponse} and {@code LeaseKeepAliveResponse}, which have the same fields.
 *
 * @param ttlSeconds 0 if there is no such lease
 */
public record LeaseResponse(ResponseHeaderBytes header, long id, long ttlSeconds)
    implements WireMessage {

  private static final int ID = 2;
  private static final int TTL = 3;
  private static final JsonLine.Name LEASE_NAME = JsonLine.Name.of("lease");

  @Override
  public long size() {
    return header.fieldSize() + WireOutput.numberSize(id) + WireOutput.numberSize(ttlSeconds);
  }

  @Override
  public void writeTo(WireOutput out) {
    header.writeField(out);
    out.number(ID, id);
    out.number(TTL, ttlSeconds);
  }

  @Override
  public void describe(JsonLine line) {
    header.describe(line);
    line.lease(LEASE_NAME, id);
  }
}
