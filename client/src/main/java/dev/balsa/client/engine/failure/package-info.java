/** What it means that a call or a connection has failed, as values. */
package dev.balsa.client.engine.failure;
