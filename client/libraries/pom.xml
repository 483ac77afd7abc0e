<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- An empty jar, because tools that copy or list an application's dependencies would put a pom on the module path. -->
  <artifactId>balsa-client-libraries</artifactId>
  <name>Balsa client libraries</name>
  <description>Has no code. It gives the client protobuf 4, in place of the two versions of protobuf 3 that gRPC asks for.</description>

  <!--
    grpc-protobuf asks for one version of protobuf-java, and through the common protos for another, which fails dependencyConvergence. So
    the client excludes both libraries there. Maven prefers the nearest version, so a dependency of the client itself would displace the
    version that an application's own gRPC brings. Here they are as far from the application as they are below grpc-protobuf.
  -->
  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.api.grpc</groupId>
      <artifactId>proto-google-common-protos</artifactId>
      <version>${common-protos.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Maven Central requires sources and Javadoc; they are as empty as the jar. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>sources-and-javadoc</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <attachartifact file="${project.build.directory}/${project.build.finalName}.jar" classifier="sources"/>
                    <attachartifact file="${project.build.directory}/${project.build.finalName}.jar" classifier="javadoc"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
