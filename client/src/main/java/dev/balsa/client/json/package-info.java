/**
 * How records are stored as JSON. Internal; applications use {@code Kv.map} and {@code ValueCodec}.
 *
 * <p>One rule holds: a read gives what was stored, and an update stores exactly what its function
 * changed, or the call fails and names the field. {@link dev.balsa.client.json.JsonCodec} enforces
 * it for any library, with {@code ReadCheck} and {@code JsonMerge}. {@code RecordFormat} is the
 * format of Balsa's own.
 */
package dev.balsa.client.json;
