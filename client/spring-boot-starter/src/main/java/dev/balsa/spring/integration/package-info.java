/** Spring Integration's {@code LockRegistry}, for applications that have Spring Integration. */
package dev.balsa.spring.integration;
