/** The training run from which {@code balsa archive-classes} creates the class archive. */
package dev.balsa.server.training;
