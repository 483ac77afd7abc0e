/**
 * Seeded random input for the tests of parsers. Those tests are named {@code *FuzzTest} and lie
 * beside what they test.
 */
package dev.balsa.server.fuzz;
