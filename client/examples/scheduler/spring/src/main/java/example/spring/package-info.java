/** The scheduler as a Spring Boot application. */
package example.spring;
