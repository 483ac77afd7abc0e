/**
 * The grammar of etcd's tools, which is that of Go's libraries cobra and pflag. It reads the words
 * of a command line; picocli describes the commands, converts the values and prints the help.
 */
package dev.balsa.tools.grammar;
