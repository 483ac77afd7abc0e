/** For applications with a module-info of their own that embed a server; see the client's. */
open module balsa.server {
  requires transitive balsa.client;
  requires com.google.gson;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires jdk.jfr;
  requires jdk.management;
  requires org.jctools.core;
  requires org.snakeyaml.engine;
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static org.jspecify;
  requires static org.junit.jupiter.api;

  exports dev.balsa.embedded;
  exports dev.balsa.server;
  exports dev.balsa.server.config;
  exports dev.balsa.testkit;
}
