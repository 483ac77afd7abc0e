/**
 * The module descriptor for applications that use the module path. It also requires what gRPC's
 * automatic modules need but cannot declare. The build adds it to the finished jar, and does not
 * use modules itself.
 */
open module balsa.client {
  requires transitive io.grpc;
  requires com.google.common;
  requires com.google.common.util.concurrent.internal;
  requires com.google.gson;
  requires io.grpc.netty.shaded;
  requires java.logging;
  requires java.naming;
  requires jdk.unsupported;
  requires static org.jspecify;

  exports dev.balsa.api;
  exports dev.balsa.client;
  exports dev.balsa.client.discovery;
  exports dev.balsa.client.dns;
  exports dev.balsa.client.recipes;
}
