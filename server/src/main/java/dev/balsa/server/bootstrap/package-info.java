/**
 * Starts and stops a server: determines the member's identity, builds its components from the
 * settings, opens the ports, and handles signals and the service manager.
 */
package dev.balsa.server.bootstrap;
