/**
 * Responses that write their own protobuf bytes, and the marshallers between gRPC and the services.
 */
package dev.balsa.server.api.wire;
