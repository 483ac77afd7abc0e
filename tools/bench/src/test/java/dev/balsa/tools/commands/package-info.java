/**
 * Tests what all command-line tools have in common: stable names and clear messages. They are in
 * this module because it is the only one that sees every tool.
 */
package dev.balsa.tools.commands;
