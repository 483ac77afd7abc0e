/**
 * What every gRPC call goes through, whatever its method: checks, permissions, metrics, flow
 * control, and the choice of a thread.
 */
package dev.balsa.server.api.calls;
