/** The settings of a client, in terms that need no type of its API. */
package dev.balsa.client.engine.settings;
