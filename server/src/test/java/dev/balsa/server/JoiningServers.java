package dev.balsa.server;

/** The former name of {@link ServerCluster}. */
abstract class JoiningServers extends ServerCluster {}
