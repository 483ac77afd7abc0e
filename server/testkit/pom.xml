<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-testkit</artifactId>
  <name>Balsa test kit</name>
  <description>An etcd for tests: balsa-server and its libraries, relocated, in one jar that has no dependencies.</description>

  <!--
    Maven chooses one version of each library for all scopes, and Gradle the highest for the tests. So only an artifact without dependencies
    is sure to leave an application's versions alone. client/bin/test-dependency checks this with real builds.
  -->
  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-server</artifactId>
      <version>${project.version}</version>
      <!-- Not passed on to applications. -->
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- The relocated SLF4J cannot find the application's provider, and would warn about that. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>${attach.phase}</phase>
            <configuration>
              <!-- Otherwise the jar of the previous build would be relocated again. -->
              <forceCreation>true</forceCreation>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>balsa.testkit</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${maven-shade-plugin.version}</version>
        <executions>
          <execution>
            <id>relocate</id>
            <phase>${attach.phase}</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <!-- Its native code cannot be relocated, and members on the heap do not need it. -->
                  <exclude>org.rocksdb:*</exclude>
                  <!-- Annotations. -->
                  <exclude>*:*annotations</exclude>
                  <exclude>*:jspecify</exclude>
                  <exclude>*:jsr305</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/*.proto</exclude>
                    <exclude>**/module-info.class</exclude>
                    <exclude>META-INF/*.versions.properties</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <!-- Spring Boot does not see the relocated gRPC. -->
                    <exclude>META-INF/spring.factories</exclude>
                    <exclude>dev/balsa/client/host/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>com.google.</pattern>
                  <shadedPattern>dev.balsa.shaded.com.google.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc.</pattern>
                  <shadedPattern>dev.balsa.shaded.io.grpc.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.opentelemetry.</pattern>
                  <shadedPattern>dev.balsa.shaded.io.opentelemetry.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark.</pattern>
                  <shadedPattern>dev.balsa.shaded.io.perfmark.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus.</pattern>
                  <shadedPattern>dev.balsa.shaded.io.prometheus.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.agrona.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.agrona.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.jctools.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.jctools.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.jose4j.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.jose4j.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.slf4j.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.slf4j.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.snakeyaml.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.snakeyaml.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.springframework.</pattern>
                  <shadedPattern>dev.balsa.shaded.org.springframework.</shadedPattern>
                </relocation>
                <relocation>
                  <!-- Netty derives the names of its native libraries from its package. -->
                  <pattern>^META-INF/native/(lib)?io_grpc_</pattern>
                  <shadedPattern>META-INF/native/$1dev_balsa_shaded_io_grpc_</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Named here so that it runs after the two above, in the same phase. -->
        <artifactId>maven-install-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Maven Central requires sources and Javadoc; they are those of the server. -->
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
                    <attachartifact file="../target/balsa-server-${project.version}-sources.jar" classifier="sources"/>
                    <attachartifact file="../target/balsa-server-${project.version}-javadoc.jar" classifier="javadoc"/>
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
