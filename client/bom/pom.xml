<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent, because importing this BOM would then also import the versions of all our dependencies. -->
  <groupId>dev.balsa</groupId>
  <artifactId>balsa-bom</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Balsa BOM</name>
  <description>Aligns the versions of Balsa's artifacts. It manages no other versions.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-client-libraries</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-wal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-raft-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-mvcc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-watch</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
