/** HTTP sessions in the store, for Spring Session; begin with {@code StoreSessionRepository}. */
package dev.balsa.spring.session;
