/**
 * Keeps Balsa's libraries from changing the choices of an application's framework. It is internal,
 * and not part of the starter, because every application with the client has these libraries.
 */
package dev.balsa.client.host;
