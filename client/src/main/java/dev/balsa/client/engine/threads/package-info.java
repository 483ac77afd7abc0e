/** The client's timer, and the threads on which the application's callbacks run. */
package dev.balsa.client.engine.threads;
