/** A job scheduler whose instances need no other system: each of them has a Balsa member. */
package example.scheduler;
