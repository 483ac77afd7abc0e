<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>balsa-client</artifactId>
  <name>Balsa client</name>
  <description>etcd's v3 API with its generated stubs, and the Java client.</description>

  <properties>
    <module-info.phase>package</module-info.phase>
    <!-- The module descriptor is not among the sources, so Javadoc has to use the class path. -->
    <legacyMode>true</legacyMode>
    <module-info.name>balsa.client</module-info.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <!-- Depends on protobuf-java. That is not declared here, so that Maven prefers an application's own version. -->
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <!-- Two classes of Guava, for applications with a module-info: older versions of this jar have another module name. -->
      <groupId>com.google.guava</groupId>
      <artifactId>failureaccess</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <version>${lincheck.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>allowed-dependencies</id>
            <phase>${checks.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <!-- Lists the whole tree, so that a new transitive dependency fails this build instead of surprising users. -->
                <bannedDependencies>
                  <message>New dependency: give the reason in the root pom.xml, and add it to the list in client/pom.xml.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                  </excludes>
                  <includes>
                    <include>io.grpc:grpc-netty-shaded</include>
                    <include>io.grpc:grpc-util</include>
                    <include>io.grpc:grpc-core</include>
                    <include>io.grpc:grpc-context</include>
                    <include>io.grpc:grpc-api</include>
                    <include>io.grpc:grpc-protobuf</include>
                    <include>io.grpc:grpc-protobuf-lite</include>
                    <include>io.grpc:grpc-stub</include>
                    <include>com.google.android:annotations</include>
                    <include>com.google.guava:guava</include>
                    <include>com.google.guava:failureaccess</include>
                    <include>com.google.guava:listenablefuture</include>
                    <include>org.jspecify:jspecify</include>
                    <include>com.google.j2objc:j2objc-annotations</include>
                    <include>com.google.errorprone:error_prone_annotations</include>
                    <include>io.perfmark:perfmark-api</include>
                    <include>org.codehaus.mojo:animal-sniffer-annotations</include>
                    <include>com.google.code.findbugs:jsr305</include>
                    <include>com.google.api.grpc:proto-google-common-protos</include>
                    <include>com.google.protobuf:protobuf-java</include>
                    <include>com.google.code.gson:gson</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>compile</goal>
              <goal>compile-custom</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- See the root pom.xml. -->
      <id>checks</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-programs</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
