/** Keeps an embedded member running if a stored value may have caused a failed start. */
package dev.balsa.spring.config.failure;
