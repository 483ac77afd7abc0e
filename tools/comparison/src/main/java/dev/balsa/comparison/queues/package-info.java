/**
 * Compares the work queue of embedded members with db-scheduler on PostgreSQL. In each instance, 32
 * threads each await their addition of 200 bytes, and 32 threads run tasks that do nothing. Both
 * systems sync every commit to disk. db-scheduler uses its fastest settings: lock-and-fetch, and
 * immediate execution.
 */
package dev.balsa.comparison.queues;
