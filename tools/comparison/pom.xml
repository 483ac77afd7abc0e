<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of the comparison; ./run uses it. Not a module, so that they stay out of the build and of users' dependencies. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.balsa</groupId>
  <artifactId>balsa-comparison</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <!-- RheaKV has a class path of its own, so that it runs with the versions of Netty and SLF4J that it was built with. -->
  <profiles>
    <profile>
      <id>others</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.zookeeper</groupId>
          <artifactId>zookeeper</artifactId>
          <version>3.10.0</version>
          <exclusions>
            <exclusion>
              <groupId>ch.qos.logback</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.curator</groupId>
          <artifactId>curator-recipes</artifactId>
          <version>5.9.0</version>
        </dependency>
        <!-- ZooKeeper's server needs these two, but leaves them to the application. -->
        <dependency>
          <groupId>io.dropwizard.metrics</groupId>
          <artifactId>metrics-core</artifactId>
          <version>4.2.40</version>
        </dependency>
        <dependency>
          <groupId>org.xerial.snappy</groupId>
          <artifactId>snappy-java</artifactId>
          <version>1.1.10.13</version>
        </dependency>
        <!-- Writes ZooKeeper's log to standard error. -->
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-simple</artifactId>
          <version>2.0.20</version>
        </dependency>
        <!-- The last release whose free edition has the CP subsystem. -->
        <dependency>
          <groupId>com.hazelcast</groupId>
          <artifactId>hazelcast</artifactId>
          <version>5.4.0</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>rheakv</id>
      <dependencies>
        <!-- RheaKV's last release. It runs with the jraft-core of the same release; 1.4 has appeared without RheaKV. -->
        <dependency>
          <groupId>com.alipay.sofa</groupId>
          <artifactId>jraft-rheakv-core</artifactId>
          <version>1.3.15.bugfix</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>caches</id>
      <dependencies>
        <dependency>
          <groupId>com.googlecode.cqengine</groupId>
          <artifactId>cqengine</artifactId>
          <version>3.6.0</version>
        </dependency>
        <dependency>
          <groupId>com.hazelcast</groupId>
          <artifactId>hazelcast</artifactId>
          <version>5.7.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
