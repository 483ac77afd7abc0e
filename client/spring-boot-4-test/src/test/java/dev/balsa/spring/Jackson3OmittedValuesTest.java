package dev.balsa.spring;

/** Runs the tests of omitted values on Spring Boot 4, which configures Jackson 3. */
class Jackson3OmittedValuesTest extends OmittedValuesTest {}
