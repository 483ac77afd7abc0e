/** The table that a comparison prints. */
package dev.balsa.comparison.table;
