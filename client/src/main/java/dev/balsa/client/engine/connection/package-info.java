/**
 * The endpoints of a client, and its connections to them. The {@code EndpointPool} picks one for
 * each piece of work. At each tick of the timer, it collects what is known about their health, and
 * does what the pure {@code FailoverPolicy} decides.
 */
package dev.balsa.client.engine.connection;
