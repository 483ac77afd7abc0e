package dev.balsa.spring;

/** Runs the same tests on Spring Boot 4, which configures Jackson 3. */
class Jackson3ClassesOfTwoAgesTest extends ClassesOfTwoAgesTest {}
