package dev.balsa.spring;

/** Runs the tests of stored classes on Spring Boot 4, which configures Jackson 3. */
class Jackson3StoredClassesTest extends StoredClassesTest {}
