/**
 * What clients call. A request arrives in {@code transport}, passes the checks of {@code calls}, is
 * executed by one of the {@code services}, and its response is written by {@code wire}. {@code
 * gateway}, {@code console} and {@code pages} serve HTTP; {@code audit} observes calls; {@code
 * recipe} implements locks and elections.
 */
package dev.balsa.server.api;
