package dev.balsa.spring;

import org.junit.jupiter.api.Tag;

/** Runs the same tests on Spring Boot 4, which configures Jackson 3. */
@Tag("extended")
class Jackson3ClassesOfTwoAgesTest extends ClassesOfTwoAgesTest {}
