package dev.balsa.client.recipes;

import java.time.Instant;
import java.util.Optional;

/**
 * A task that has used up its attempts. It is kept until you retry or delete it with {@link
 * WorkQueues}.
 *
 * @param uid as in {@link TaskRun#uid}
 * @param error the first 500 characters of its last error
 * @param instance where the last attempt ran; the log there has the stack trace
 * @param valueKey the key that holds its value
 */
public record DeadLetter(
    String uid,
    Optional<String> id,
    Optional<String> group,
    int attempts,
    String error,
    Instant failedAt,
    String instance,
    String valueKey) {}
