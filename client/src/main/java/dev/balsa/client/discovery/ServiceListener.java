package dev.balsa.client.discovery;

/**
 * Learns of the endpoints of a service as they come and go, one call at a time and in order. An
 * endpoint whose address or metadata changes is removed and then added. If a method throws, that is
 * logged, and the watch continues.
 */
public interface ServiceListener {

  /** Called for each endpoint that is registered at first, and then for each new one. */
  void added(ServiceEndpoint endpoint);

  /** Called when an endpoint was deregistered or has expired. */
  void removed(ServiceEndpoint endpoint);
}
