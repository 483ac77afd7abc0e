/**
 * How records are stored as JSON. Internal; applications use {@code Kv.map} and {@code ValueCodec}.
 *
 * <p>One rule holds: a read gives what was stored, and an update stores exactly what its function
 * changed, or the call fails and names the field. Begin with {@link
 * dev.balsa.client.json.JsonCodec}. Balsa's own format is a {@code Schema}, which {@code
 * RecordWriter} and {@code RecordReader} follow.
 */
package dev.balsa.client.json;
