/** The records of the comparisons of caches and calls. */
package dev.balsa.comparison.users;
