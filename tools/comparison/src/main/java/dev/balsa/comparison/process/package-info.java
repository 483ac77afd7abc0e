/** The processes of a trial, and their ports and directories. */
package dev.balsa.comparison.process;
