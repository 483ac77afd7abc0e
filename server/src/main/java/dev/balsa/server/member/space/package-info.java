/**
 * The periodic tasks that keep room for writes, in the store's quota and in the heap. They propose
 * compactions and changes of alarms through the log, as a client would.
 */
package dev.balsa.server.member.space;
