<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>balsa-server</artifactId>
  <name>Balsa server</name>
  <description>The process: the loop, peers, applying, RPC services, HTTP, configuration.</description>

  <properties>
    <module-info.phase>package</module-info.phase>
    <module-info.name>balsa.server</module-info.name>
    <!-- Everything else waits for this module, so its tests may have all of the machine. -->
    <test.jvms>3</test.jvms>
  </properties>

  <dependencies>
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
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- gRPC's parts only work together: named here, they win over the older ones that another library brings from further away. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
      <exclusions>
        <exclusion>
          <!-- For its binary log and channelz, which are not used. -->
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java-util</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Clients of an embedded server reach it without a port. -->
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jctools</groupId>
      <artifactId>jctools-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>at.favre.lib</groupId>
      <artifactId>bcrypt</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>simpleclient</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>simpleclient_common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>simpleclient_hotspot</artifactId>
    </dependency>
    <dependency>
      <!-- All that serving a traced request needs to know. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
    </dependency>
    <!-- Optional: what sends the spans away. It speaks gRPC with the gRPC that is here, so that no other HTTP client comes along. The launcher has it. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-grpc-managed-channel</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- The test kit (dev.balsa.testkit) is an extension of it; who tests has it, and nobody else gets it. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- Optional: who embeds the server needs it only for certificates that it makes for itself. The launcher has it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Optional: found at run time by who wants encrypted backups. The launcher has it. -->
    <dependency>
      <groupId>com.exceptionfactory.jagged</groupId>
      <artifactId>jagged-framework</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.exceptionfactory.jagged</groupId>
      <artifactId>jagged-x25519</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>dev/balsa/server/version.properties</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>dev/balsa/server/version.properties</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>what-users-get</id>
            <phase>${checks.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The server would bring this along: say why in the root pom.xml, and add it to the list in server/pom.xml.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                  </excludes>
                  <includes>
                    <!-- Our own. -->
                    <include>dev.balsa:balsa-raft</include>
                    <include>dev.balsa:balsa-wal</include>
                    <include>dev.balsa:balsa-raft-node</include>
                    <include>dev.balsa:balsa-mvcc</include>
                    <include>dev.balsa:balsa-watch</include>
                    <include>dev.balsa:balsa-client</include>
                    <!-- What the client brings along. -->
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
                    <!-- The server's. -->
                    <include>io.grpc:grpc-services</include>
                    <include>io.grpc:grpc-inprocess</include>
                    <include>org.rocksdb:rocksdbjni</include>
                    <include>org.agrona:agrona</include>
                    <include>org.jctools:jctools-core</include>
                    <include>org.snakeyaml:snakeyaml-engine</include>
                    <include>at.favre.lib:bcrypt</include>
                    <include>at.favre.lib:bytes</include>
                    <include>io.prometheus:simpleclient</include>
                    <include>io.prometheus:simpleclient_common</include>
                    <include>io.prometheus:simpleclient_hotspot</include>
                    <include>io.prometheus:simpleclient_tracer_common</include>
                    <include>io.prometheus:simpleclient_tracer_otel</include>
                    <include>io.prometheus:simpleclient_tracer_otel_agent</include>
                    <include>io.opentelemetry:opentelemetry-api</include>
                    <include>io.opentelemetry:opentelemetry-common</include>
                    <include>io.opentelemetry:opentelemetry-context</include>
                    <!-- Optional: the launcher has them, an application that embeds the server does not get them. -->
                    <include>org.bouncycastle:bcpkix-jdk18on</include>
                    <include>org.bouncycastle:bcutil-jdk18on</include>
                    <include>org.bouncycastle:bcprov-jdk18on</include>
                    <include>com.exceptionfactory.jagged:jagged-api</include>
                    <include>com.exceptionfactory.jagged:jagged-bech32</include>
                    <include>com.exceptionfactory.jagged:jagged-framework</include>
                    <include>com.exceptionfactory.jagged:jagged-x25519</include>
                    <include>io.opentelemetry:opentelemetry-sdk</include>
                    <include>io.opentelemetry:opentelemetry-sdk-common</include>
                    <include>io.opentelemetry:opentelemetry-sdk-trace</include>
                    <include>io.opentelemetry:opentelemetry-sdk-metrics</include>
                    <include>io.opentelemetry:opentelemetry-sdk-logs</include>
                    <include>io.opentelemetry:opentelemetry-sdk-extension-autoconfigure-spi</include>
                    <include>io.opentelemetry:opentelemetry-exporter-otlp</include>
                    <include>io.opentelemetry:opentelemetry-exporter-otlp-common</include>
                    <include>io.opentelemetry:opentelemetry-exporter-common</include>
                    <include>io.opentelemetry:opentelemetry-exporter-sender-grpc-managed-channel</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <!-- They would be in the client's package etcdserverpb, and a package belongs to one module. -->
          <attachProtoSources>false</attachProtoSources>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>compile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <!--
        What bin/balsa starts from, in target/launch: lib/ (all jars), version.txt (what the script itself can answer), native/ (libraries
        that would otherwise be unpacked at every start), archives/ (classes as they look once loaded). Only lib/ is needed; the rest saves time.
      -->
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>launch-version</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/launch</outputDirectory>
              <resources>
                <resource>
                  <directory>src/launch</directory>
                  <filtering>true</filtering>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>launch-accelerators</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Anew each time: a jar of another version left there would be loaded too. -->
                <delete dir="${project.build.directory}/launch/lib"/>
                <copy todir="${project.build.directory}/launch/lib" flatten="true" preservelastmodified="true">
                  <restrict>
                    <path refid="maven.runtime.classpath"/>
                    <type type="file"/>
                  </restrict>
                </copy>
                <copy file="${project.build.directory}/${project.build.finalName}.jar" todir="${project.build.directory}/launch/lib"/>
                <!--
                  A start looks into every jar for services that nobody offers, and reads the manifest of each. BouncyCastle's list a signature for each of
                  6,000 classes; only who registers it as a provider would need them. Annotations for compilers serve nobody here.
                -->
                <unzip dest="${project.build.directory}/unsigned">
                  <fileset dir="${project.build.directory}/launch/lib" includes="bc*-jdk18on-*.jar"/>
                  <patternset includes="org/**"/>
                </unzip>
                <zip destfile="${project.build.directory}/launch/lib/bouncycastle-${bouncycastle.version}.jar" basedir="${project.build.directory}/unsigned"
                    filesonly="true"/>
                <delete dir="${project.build.directory}/unsigned"/>
                <!-- The JVM keeps no signed class in an archive, and checks the signature of each at the first password. -->
                <unzip dest="${project.build.directory}/unsigned">
                  <fileset dir="${project.build.directory}/launch/lib" includes="bcrypt-*.jar,bytes-*.jar"/>
                  <patternset includes="at/**"/>
                </unzip>
                <delete>
                  <fileset dir="${project.build.directory}/launch/lib" includes="bcrypt-*.jar,bytes-*.jar"/>
                </delete>
                <zip destfile="${project.build.directory}/launch/lib/bcrypt-${bcrypt.version}.jar" basedir="${project.build.directory}/unsigned"
                    filesonly="true"/>
                <delete dir="${project.build.directory}/unsigned"/>
                <delete>
                  <fileset dir="${project.build.directory}/launch/lib"
                      includes="bc*-jdk18on-*,animal-sniffer-annotations-*,annotations-*,error_prone_annotations-*,j2objc-annotations-*,jsr305-*,listenablefuture-*"/>
                </delete>
                <!-- Each lambda costs a start a third of a millisecond, unless it has a class of its own. -->
                <mkdir dir="${project.build.directory}/launch-jars"/>
                <javac srcdir="src/test/java" includes="dev/balsa/server/lambdas/*" excludes="**/*Test.java,**/Shapes.java"
                    destdir="${project.build.directory}/launch-jars" release="${maven.compiler.release}" includeantruntime="false">
                  <classpath refid="maven.plugin.classpath"/>
                </javac>
                <path id="launch-jars">
                  <fileset dir="${project.build.directory}/launch/lib" includes="balsa-*.jar,protobuf-java-*.jar"/>
                </path>
                <java classname="dev.balsa.server.lambdas.LaunchJars" fork="true" failonerror="true">
                  <classpath>
                    <pathelement location="${project.build.directory}/launch-jars"/>
                    <path refid="maven.plugin.classpath"/>
                  </classpath>
                  <arg pathref="launch-jars"/>
                </java>
                <!--
                  What a start asks for by name, in the first jar, so that no other is opened for it. The JDK looks for a second finder of
                  loggers before it takes the first (see OwnLoggers): that is in the second jar.
                -->
                <jar destfile="${project.build.directory}/launch/lib/0-first.jar" basedir="${project.build.outputDirectory}"
                    includes="dev/balsa/server/version.properties">
                  <service type="java.lang.System$$LoggerFinder" provider="dev.balsa.server.platform.logging.ServerLoggerFinder"/>
                </jar>
                <copy file="${project.build.directory}/launch/lib/0-first.jar" tofile="${project.build.directory}/launch/lib/1-second.jar"/>
                <!-- New files: a server that runs from here has the old ones mapped, and would crash if they changed. -->
                <delete dir="${project.build.directory}/launch/native"/>
                <unzip dest="${project.build.directory}/launch/native">
                  <fileset dir="${project.build.directory}/launch/lib" includes="rocksdbjni-*.jar,grpc-netty-shaded-*.jar"/>
                  <patternset includes="librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so,META-INF/native/lib*_epoll_*.so,META-INF/native/lib*_tcnative_linux_*.so"/>
                  <mapper type="flatten"/>
                </unzip>
                <delete dir="${project.build.directory}/launch/archives"/>
                <exec executable="sh" failonerror="false" output="${project.build.directory}/launch/training.log">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <arg value="${project.basedir}/bin/balsa"/>
                  <arg value="archive-classes"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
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
          <artifactId>balsa-wal</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-mvcc</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-client</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.projectreactor</groupId>
          <artifactId>reactor-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.reactivex.rxjava3</groupId>
          <artifactId>rxjava</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.ow2.asm</groupId>
          <artifactId>asm-tree</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- What an application may have of its own: see OtherVersionsTest. -->
                <id>other-versions</id>
                <phase>process-test-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-api</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-context</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-core</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-inprocess</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-netty-shaded</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-protobuf</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-protobuf-lite</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-services</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-stub</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-util</artifactId>
                      <version>${grpc.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.protobuf</groupId>
                      <artifactId>protobuf-java</artifactId>
                      <version>${protobuf.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.protobuf</groupId>
                      <artifactId>protobuf-java</artifactId>
                      <version>${protobuf.newest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/newest</outputDirectory>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

</project>
