/** The example runs on the class path and on the module path. */
module example.scheduler {
  requires transitive balsa.client;
  requires balsa.server;

  exports example.scheduler;
}
