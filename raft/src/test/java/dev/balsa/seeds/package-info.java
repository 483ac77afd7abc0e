/** The seeds of property tests, for every module that has some. */
package dev.balsa.seeds;
