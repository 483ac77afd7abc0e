<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.balsa</groupId>
  <artifactId>balsa</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Balsa</name>
  <description>An embeddable, strongly consistent key-value store for the JVM that speaks etcd's v3 API.</description>

  <!--
    No licence has been chosen yet. It belongs here, as <licenses>, and as text in tools/dist/src/LICENCE, which goes into archives and
    packages. Maven Central also requires <url>, <scm> and <developers>.
  -->

  <modules>
    <module>raft</module>
    <module>wal</module>
    <module>raft/node</module>
    <module>mvcc</module>
    <module>watch</module>
    <module>client/libraries</module>
    <module>client</module>
    <module>client/bom</module>
    <module>server</module>
    <module>server/testkit</module>
    <module>client/spring-boot-starter</module>
    <module>tools</module>
    <module>tools/bench</module>
    <module>tools/dist</module>
  </modules>

  <!-- All versions are defined here, each with the reason for the choice. -->
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes builds reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- HTTP/2, flow control and keepalive. Its Netty is shaded, so it does not conflict with an application's own. -->
    <grpc.version>1.86.0</grpc.version>
    <!-- An old stub generator: its output runs on gRPC 1.62 and newer, so applications can keep their own version. -->
    <grpc.generator.version>1.64.0</grpc.generator.version>
    <!-- What applications, launchers and tests get. gRPC asks for protobuf 3, which makes the JVM warn of sun.misc.Unsafe. -->
    <protobuf.version>4.37.1</protobuf.version>
    <!--
      The last protobuf 3 generates the code, and the published jars are compiled against it. They then run on 3 and on 4, so applications
      can keep their own version; with 4 they would fail on 3.
    -->
    <protobuf.compile.version>3.25.9</protobuf.compile.version>
    <!-- The version that grpc-protobuf depends on; see client/libraries. -->
    <common-protos.version>2.64.1</common-protos.version>
    <!-- The oldest versions that applications may use instead; only for tests. -->
    <grpc.oldest.version>1.62.2</grpc.oldest.version>
    <gson.oldest.version>2.8.9</gson.oldest.version>
    <protobuf.oldest.version>3.25.5</protobuf.oldest.version>
    <!-- Storage under the MVCC store: an LSM tree with atomic flush and cheap checkpoints. -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- gRPC depends on two flavours of Guava, and the launchers need exactly one. -->
    <guava.version>33.8.0-jre</guava.version>
    <!-- Nullness annotations on the public API. Not needed at run time; Guava depends on them anyway. -->
    <jspecify.version>1.0.1</jspecify.version>
    <!-- Primitive collections without boxing. -->
    <agrona.version>2.7.2</agrona.version>
    <!-- Bounded lock-free queues for hand-offs between agents; its atomic-array family needs no JVM flag. -->
    <jctools.version>4.0.7</jctools.version>
    <!-- Member records are JSON inside log entries, as in etcd. gRPC depends on Gson anyway. -->
    <gson.version>2.15.0</gson.version>
    <!--
      etcd stores passwords as bcrypt hashes, and the JDK has no bcrypt. This jar needs no other part of Spring, and it is not signed:
      a signature keeps an application's fat jar from starting.
    -->
    <spring-security-crypto.version>7.2.1</spring-security-crypto.version>
    <!--
      JSON Web Tokens, with all of etcd's algorithms from the JDK. Optional for applications that embed the server, because it brings SLF4J,
      which Netty and other libraries then prefer, and which warns if it has no provider.
    -->
    <jose4j.version>0.9.7</jose4j.version>
    <!-- Reads the config file; tests also use it for the deployment files. -->
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <!--
      Metrics in Prometheus' text format, with the library that the project's specification names. This is its last release; the successor,
      prometheus-metrics, is another library, whose version would have to match that of an application's Micrometer.
    -->
    <simpleclient.version>0.16.0</simpleclient.version>
    <!--
      Tracing. Loaded only if it is enabled, and optional for applications that embed the server. All parts need one version, and the
      exporter's sender for gRPC channels could not be resolved in a later one.
    -->
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <!-- Command lines of the tools: parsing, help, completion. -->
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Creates self-signed certificates for auto-tls. Optional for applications that embed the server. -->
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- Encrypts backups to a public key, in age's format. Optional for applications that embed the server. -->
    <jagged.version>1.0.0</jagged.version>
    <!--
      Backups in S3: the SDK has the usual credentials, retries and paging. With the JDK's HTTP client instead of Netty and Apache's, it is
      9 MB. It logs through SLF4J, which the launchers silence. Optional for applications that embed the server.
    -->
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- Lets allocations fail in jepsen-tests/bin/sweep. -->
    <asm.version>9.11.1</asm.version>
    <!-- A real S3 server for tests, which run it as a process. Later releases have no jar that runs by itself. -->
    <s3proxy.version>4.1.0</s3proxy.version>
    <!-- The starter is compiled against the oldest supported Spring Boot, and tested with both versions. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
    <!-- client/bin/spring-cloud tests the starter beside Vault's and the config server's clients; the releases for those of Spring Boot. -->
    <spring-cloud.version>2025.0.3</spring-cloud.version>
    <spring-cloud-for-boot-4.version>2026.0.1</spring-cloud-for-boot-4.version>
    <!-- The starter's optional LockRegistry; the versions that those of Spring Boot manage. -->
    <spring-integration.version>6.5.10</spring-integration.version>
    <spring-integration-7.version>7.2.1</spring-integration-7.version>
    <!-- The member's metrics on /actuator/prometheus; likewise the versions that Spring Boot manages. -->
    <micrometer.version>1.15.12</micrometer.version>
    <micrometer-for-boot-4.version>1.18.1</micrometer-for-boot-4.version>
    <!-- The starter's optional JsonMaps, for both lines of Jackson; likewise. -->
    <jackson-2.version>2.21.4</jackson-2.version>
    <jackson-3.version>3.1.9</jackson-3.version>
    <!-- The starter's optional HTTP sessions; likewise. -->
    <spring-session.version>3.5.7</spring-session.version>
    <!-- Spring Boot's ApplicationContextRunner needs it; only in tests, in the version that Spring Boot 4 manages. -->
    <assertj.version>3.27.7</assertj.version>
    <!-- Tests. JUnit stays on 5 because jqwik is an engine of its platform 1.x. -->
    <junit.version>5.14.5</junit.version>
    <!-- From 1.10 on, jqwik prints a line that is unrelated to the tests in every run. -->
    <jqwik.version>1.9.3</jqwik.version>
    <!-- Explores the interleavings of the client's threads; only in tests. Unlike Fray, it needs no instrumented JDK. -->
    <lincheck.version>3.7</lincheck.version>
    <!-- The usual Java client for etcd; only for interoperability tests and client-bench. The vertx-grpc of 0.8.8 could not be resolved. -->
    <jetcd.version>0.8.7</jetcd.version>
    <!-- Used by examples in the client's README, which a test compiles. -->
    <reactor.version>3.9.1</reactor.version>
    <rxjava.version>3.1.12</rxjava.version>
    <!-- Microbenchmarks; only in tests. -->
    <jmh.version>1.37</jmh.version>
    <!-- Mutation testing, only in the profile "mutation". The plugin for JUnit 5 also runs jqwik's properties. -->
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
    <!-- Kubernetes' model classes, with which a test validates our manifests. The parent pom of 28.0.0 could not be resolved. -->
    <kubernetes.version>27.0.1</kubernetes.version>
    <gsonfire.version>1.9.0</gsonfire.version>
    <!-- Static analysis in the compiler. -->
    <errorprone.version>2.54.0</errorprone.version>
    <!-- Runs Error Prone inside the compiler plugin. -->
    <plexus-errorprone.version>2.16.2</plexus-errorprone.version>
    <!-- The formatter. Spotless cannot run 1.37, and 2.0 has another style. -->
    <googlejavaformat.version>1.36.1</googlejavaformat.version>
    <spotless.version>3.12.0</spotless.version>

    <protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>
    <!-- Names the platform for which tools/dist packs an archive. -->
    <os-maven-plugin.version>1.7.1</os-maven-plugin.version>
    <maven-antrun-plugin.version>3.2.0</maven-antrun-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <!-- Source and Javadoc jars, for install and for releases. -->
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <maven-source-plugin.version>3.5.0</maven-source-plugin.version>
    <!-- The SBOM of a release; only with -Prelease. -->
    <cyclonedx-maven-plugin.version>2.9.3</cyclonedx-maven-plugin.version>
    <!-- The coverage report; only with -Pcoverage. -->
    <jacoco-maven-plugin.version>0.8.16</jacoco-maven-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <!-- Relocates the libraries in balsa-testkit. -->
    <maven-shade-plugin.version>3.6.2</maven-shade-plugin.version>
    <maven-site-plugin.version>3.22.0</maven-site-plugin.version>
    <maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>

    <!-- Modules with generated code append exclusions here. -->
    <errorprone.excluded>.*/target/generated-sources/.*</errorprone.excluded>
    <!--
      With the serial collector and huge pages, tests need a quarter less processor time. Without the optimizing compiler, the code cache
      would have only 48 MB, which a dozen test classes fill.
    -->
    <test.jvm.memory>-Xmx1g -Xmn128m -XX:MetaspaceSize=128m -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC</test.jvm.memory>
    <!-- Verifying bytecode takes a third of the time for loading classes. The extended tests and the processes that tests start keep it. -->
    <test.jvm.verifier>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm.verifier>
    <!-- Set by the profile for Linux. -->
    <test.jvm.pages></test.jvm.pages>
    <!-- RocksDB and Netty load native libraries. -->
    <test.jvm.args>--enable-native-access=ALL-UNNAMED</test.jvm.args>
    <!-- Set by the profile "coverage". -->
    <test.jvm.agent></test.jvm.agent>
    <!-- Tests, and the servers that they start, do not run long enough to gain from the JVM's optimizing compiler. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
    <!-- Except those of modules that repeat little code very often. With its usual inlining, the compiler would cost what it saves. -->
    <test.jvm.optimizing>-XX:MaxInlineLevel=2 -XX:FreqInlineSize=35 -XX:InlineSmallCode=500</test.jvm.optimizing>
    <!--
      The seed of the tests that compare Balsa with a real etcd. It is fixed, so that a failure is caused by the change under test. Use
      -Dinterop.seed=random to look for new failures.
    -->
    <interop.seed>20261221</interop.seed>
    <!-- The number of random requests in those tests. -->
    <interop.requests>2000</interop.requests>
    <!-- The seed of tests with random input, or "random", and the factor for the fuzz tests' number of cases. -->
    <fuzz.seed>1</fuzz.seed>
    <fuzz.scale>1</fuzz.scale>
    <!-- Tests that take long have this tag, and only run with -Pextended. -->
    <test.excluded.tags>extended</test.excluded.tags>
    <!-- The record of the tests that were skipped for lack of a program. -->
    <test.programs.record>${maven.multiModuleProjectDirectory}/tools/programs/target/skipped-tests.tsv</test.programs.record>
    <!-- Whether tests that have several variants run all of them. -->
    <test.all.variants>false</test.all.variants>
    <!-- The number of JVMs that run a module's tests. Modules raise it if they are built alone or if their tests mostly wait. -->
    <test.jvms>1</test.jvms>
    <!-- Tests write their logs to target/surefire-reports, and Maven prints only each module's total and its failures. -->
    <test.quiet>true</test.quiet>
    <!-- The phase in which the dependency rules are enforced. -->
    <checks.phase>validate</checks.phase>
    <!-- The phase that builds source and Javadoc jars and balsa-testkit, so that package and verify do not wait for them. -->
    <attach.phase>install</attach.phase>
    <!-- A mistake in a comment fails a release, but not a user's install. TidyTest checks that public types have Javadoc. -->
    <javadoc.checks>none</javadoc.checks>
    <javadoc.strict>false</javadoc.strict>
    <!-- Modules with a module-info set this to "package". -->
    <module-info.phase>none</module-info.phase>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <!-- Generates the tests of the contract of ConcurrentMap; only in tests. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava-testlib</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>failureaccess</artifactId>
        <version>1.0.3</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.security</groupId>
        <artifactId>spring-security-crypto</artifactId>
        <version>${spring-security-crypto.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient</artifactId>
        <version>${simpleclient.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient_hotspot</artifactId>
        <version>${simpleclient.version}</version>
      </dependency>
      <!-- Latency percentiles in the load generator. -->
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.exceptionfactory.jagged</groupId>
        <artifactId>jagged-framework</artifactId>
        <version>${jagged.version}</version>
      </dependency>
      <dependency>
        <groupId>com.exceptionfactory.jagged</groupId>
        <artifactId>jagged-x25519</artifactId>
        <version>${jagged.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${aws-sdk.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-core</artifactId>
        <version>${reactor.version}</version>
      </dependency>
      <dependency>
        <groupId>io.reactivex.rxjava3</groupId>
        <artifactId>rxjava</artifactId>
        <version>${rxjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kubernetes</groupId>
        <artifactId>client-java-api</artifactId>
        <version>${kubernetes.version}</version>
      </dependency>
      <dependency>
        <groupId>io.gsonfire</groupId>
        <artifactId>gson-fire</artifactId>
        <version>${gsonfire.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <extensions>
      <extension>
        <groupId>kr.motd.maven</groupId>
        <artifactId>os-maven-plugin</artifactId>
        <version>${os-maven-plugin.version}</version>
      </extension>
    </extensions>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>${maven-antrun-plugin.version}</version>
          <executions>
            <execution>
              <!-- Adds src/main/module to the finished jar, so that the build and the tests can use the class path. -->
              <id>module-info</id>
              <phase>${module-info.phase}</phase>
              <goals>
                <goal>run</goal>
              </goals>
              <configuration>
                <target>
                  <exec executable="${java.home}/bin/javac" failonerror="true">
                    <arg value="-d"/>
                    <arg value="${project.build.directory}/module"/>
                    <arg value="--release"/>
                    <arg value="${maven.compiler.release}"/>
                    <arg value="--module-path"/>
                    <arg pathref="maven.compile.classpath"/>
                    <arg value="--patch-module"/>
                    <arg value="${module-info.name}=${project.build.outputDirectory}"/>
                    <arg value="--module-version"/>
                    <arg value="${project.version}"/>
                    <!-- gRPC has no other modules than automatic ones. -->
                    <arg value="-Xlint:-requires-transitive-automatic"/>
                    <arg value="${project.basedir}/src/main/module/module-info.java"/>
                  </exec>
                  <exec executable="${java.home}/bin/jar" failonerror="true">
                    <arg value="--update"/>
                    <arg value="--file=${project.build.directory}/${project.build.finalName}.jar"/>
                    <arg value="--date=${project.build.outputTimestamp}"/>
                    <arg value="-C"/>
                    <arg value="${project.build.directory}/module"/>
                    <arg value="module-info.class"/>
                  </exec>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <!-- Compiles string concatenation inline: linking it at run time would cost a start a millisecond for each call site. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${maven-enforcer-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <!-- Each test JVM needs its own file for failed seeds. -->
            <!-- An assertion inside the JDK's HTTP client sometimes fails when a test hangs up on a stream. -->
            <argLine>${test.jvm.agent} ${test.jvm.compiler} ${test.jvm.memory} ${test.jvm.pages} ${test.jvm.verifier} ${test.jvm.args} -da:jdk.internal.net.http... -Djqwik.database=target/jqwik-database-${surefire.forkNumber}</argLine>
            <excludedGroups>${test.excluded.tags}</excludedGroups>
            <forkCount>${test.jvms}</forkCount>
            <!-- The default is the file system's order, which differs between machines. -->
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <interop.seed>${interop.seed}</interop.seed>
              <interop.requests>${interop.requests}</interop.requests>
              <test.all.variants>${test.all.variants}</test.all.variants>
              <test.build.directory>${project.build.directory}</test.build.directory>
              <!-- Otherwise any variable of the shell would be one of Spring's properties. -->
              <spring.getenv.ignore>true</spring.getenv.ignore>
              <fuzz.seed>${fuzz.seed}</fuzz.seed>
              <fuzz.scale>${fuzz.scale}</fuzz.scale>
              <test.programs.declared>none</test.programs.declared>
              <test.programs.skipped>${test.programs.record}</test.programs.skipped>
            </systemPropertyVariables>
            <environmentVariables>
              <BALSA_JAVA_OPTS>${test.jvm.compiler}</BALSA_JAVA_OPTS>
            </environmentVariables>
            <redirectTestOutputToFile>${test.quiet}</redirectTestOutputToFile>
            <!-- Two lines for each class. Switching printSummary off would also remove the totals. -->
            <statelessTestsetInfoReporter>
              <disable>${test.quiet}</disable>
            </statelessTestsetInfoReporter>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <!-- On its own thread, a test also times out in a wait that ignores interrupts, and the failure shows where it waited. -->
              <configurationParameters>
                junit.jupiter.execution.timeout.default = 10 m
                junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-maven-plugin.version}</version>
          <configuration>
            <protoc>${protobuf.compile.version}</protoc>
            <outputDirectory>${project.build.directory}/generated-sources/protoc</outputDirectory>
            <!-- Otherwise each build searches all jars for .proto files. -->
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${googlejavaformat.version}</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <version>${maven-source-plugin.version}</version>
        <executions>
          <execution>
            <id>sources</id>
            <phase>${attach.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>${maven-javadoc-plugin.version}</version>
        <configuration>
          <doclint>${javadoc.checks}</doclint>
          <failOnError>${javadoc.strict}</failOnError>
          <failOnWarnings>${javadoc.strict}</failOnWarnings>
          <!-- The API, as upgrades.md defines it. A new package stays unpublished until it is listed here. -->
          <sourceFileIncludes>
            <include>dev/balsa/client/*.java</include>
            <include>dev/balsa/client/discovery/*.java</include>
            <include>dev/balsa/client/recipes/*.java</include>
            <include>dev/balsa/embedded/*.java</include>
            <include>dev/balsa/testkit/*.java</include>
            <include>dev/balsa/spring/*.java</include>
            <include>dev/balsa/spring/config/*.java</include>
            <include>dev/balsa/spring/integration/*.java</include>
            <include>dev/balsa/spring/scheduling/*.java</include>
            <include>dev/balsa/spring/test/*.java</include>
            <include>dev/balsa/mvcc/*.java</include>
            <include>dev/balsa/mvcc/backend/*.java</include>
            <include>dev/balsa/raft/*.java</include>
            <include>dev/balsa/raft/node/*.java</include>
            <include>dev/balsa/wal/*.java</include>
            <include>dev/balsa/wal/disk/*.java</include>
            <include>dev/balsa/watch/*.java</include>
          </sourceFileIncludes>
          <!-- These are public only for Spring Boot, or for the starter's other packages. -->
          <sourceFileExcludes>
            <exclude>dev/balsa/spring/**/*AutoConfiguration.java</exclude>
            <exclude>dev/balsa/spring/BalsaProperties.java</exclude>
            <exclude>dev/balsa/spring/ClientFactory.java</exclude>
            <exclude>dev/balsa/spring/ImportStatus.java</exclude>
            <exclude>dev/balsa/spring/PrefixReader.java</exclude>
            <exclude>dev/balsa/spring/config/RejectionSource.java</exclude>
          </sourceFileExcludes>
          <!-- Generated code. In legacyMode, only this setting makes the plugin pass the source path, with the unpublished packages. -->
          <excludePackageNames>dev.balsa.api</excludePackageNames>
          <quiet>true</quiet>
        </configuration>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>${attach.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The default execution would run before the two above, and miss their jars. -->
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!--
        Everything that only developers need: tests and their libraries, the simulator, static analysis, the formatter and the dependency
        rules. Active unless -DskipTests is given.
      -->
      <id>checks</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <modules>
        <module>tools/programs</module>
        <module>tools/format</module>
        <module>client/spring-boot-4-test</module>
        <module>jepsen-tests</module>
      </modules>
      <dependencies>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>net.jqwik</groupId>
          <artifactId>jqwik</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac-with-errorprone</compilerId>
                <showWarnings>true</showWarnings>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <!-- "processing" warns about annotations that no processor claims, which every test has. -->
                  <arg>-Xlint:all,-processing</arg>
                  <arg>-Werror</arg>
                  <!-- Byte arrays are passed on without a copy, and by convention never modified. -->
                  <arg>-Xep:ArrayRecordComponent:OFF</arg>
                  <!-- The same holds for the collections that methods return. -->
                  <arg>-Xep:MixedMutabilityReturnType:OFF</arg>
                  <!-- It asks for Error Prone's own annotations, which are no dependency of Balsa's. -->
                  <arg>-Xep:AnnotateFormatMethod:OFF</arg>
                  <!-- Matters of taste: both forms read well. -->
                  <arg>-Xep:IfChainToSwitch:OFF</arg>
                  <arg>-Xep:InlineFormatString:OFF</arg>
                  <arg>-Xep:RefactorSwitch:OFF</arg>
                  <arg>-Xep:UnnamedVariable:OFF</arg>
                  <!-- These checks are about libraries that Balsa does not use, and would take a tenth of Error Prone's time. -->
                  <arg>-Xep:ASTHelpersSuggestions:OFF</arg>
                  <arg>-Xep:AutoValueSubclassLeaked:OFF</arg>
                  <arg>-Xep:ChainedAssertionLosesContext:OFF</arg>
                  <arg>-Xep:DirectInvocationOnMock:OFF</arg>
                  <arg>-Xep:DoNotMock:OFF</arg>
                  <arg>-Xep:FloggerArgumentToString:OFF</arg>
                  <arg>-Xep:JodaDateTimeConstants:OFF</arg>
                  <arg>-Xep:JodaPlusMinusLong:OFF</arg>
                  <arg>-Xep:JodaToSelf:OFF</arg>
                  <arg>-Xep:JUnit3TestNotRun:OFF</arg>
                  <arg>-Xep:MemoizeConstantVisitorStateLookups:OFF</arg>
                  <arg>-Xep:MisformattedTestData:OFF</arg>
                  <arg>-Xep:MissingTestCall:OFF</arg>
                  <arg>-Xep:MockNotUsedInProduction:OFF</arg>
                  <arg>-Xep:PrivateSecurityContractProtoAccess:OFF</arg>
                  <arg>-Xep:TruthIncompatibleType:OFF</arg>
                  <arg>-XepDisableWarningsInGeneratedCode</arg>
                  <arg>-XepExcludedPaths:${errorprone.excluded}</arg>
                </compilerArgs>
              </configuration>
              <!-- As a processor path, Error Prone would be loaded and warmed up again for each of two dozen compilations. -->
              <dependencies>
                <dependency>
                  <groupId>org.codehaus.plexus</groupId>
                  <artifactId>plexus-compiler-javac-errorprone</artifactId>
                  <version>${plexus-errorprone.version}</version>
                  <!-- The compiler plugin brings its own versions of these. -->
                  <exclusions>
                    <exclusion>
                      <groupId>*</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                  </exclusions>
                </dependency>
                <dependency>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </dependency>
              </dependencies>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>require-tool-versions</id>
                <phase>${checks.phase}</phase>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireMavenVersion>
                      <version>[3.10,)</version>
                    </requireMavenVersion>
                    <requireJavaVersion>
                      <version>[25,)</version>
                    </requireJavaVersion>
                    <requirePluginVersions>
                      <message>Pin the version of every plugin in the root pom.xml.</message>
                    </requirePluginVersions>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!--
        For trying an edit: compiles only the files that have changed, without static analysis, and formats only those. It has its own
        directory, so that no other build uses its classes. It follows the profile "checks", whose settings it overrides.
      -->
      <id>edit</id>
      <properties>
        <checks.phase>none</checks.phase>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <!-- The formatter takes the files that differ from this commit. -->
        <format.since>HEAD</format.since>
      </properties>
      <build>
        <directory>${project.basedir}/target/edit</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac</compilerId>
                <compilerArgs combine.self="override">
                  <arg>-XDstringConcat=inline</arg>
                </compilerArgs>
                <!-- Despite its name, "true" recompiles the whole module after any change. -->
                <useIncrementalCompilation>false</useIncrementalCompilation>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <configuration>
              <ratchetFrom>${format.since}</ratchetFrom>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- All tests, also those that take long: mvn verify -Pextended. -->
      <id>extended</id>
      <properties>
        <test.excluded.tags/>
        <test.jvm.verifier/>
        <interop.requests>12000</interop.requests>
        <test.all.variants>true</test.all.variants>
        <fuzz.scale>20</fuzz.scale>
      </properties>
    </profile>
    <profile>
      <!--
        The budgets of -Pextended -Dtest.depth=short that are properties; tests take the others from dev.balsa.programs.Depth. It follows
        the profile "extended", whose settings it overrides.
      -->
      <id>short-searches</id>
      <activation>
        <property>
          <name>test.depth</name>
          <value>short</value>
        </property>
      </activation>
      <properties>
        <interop.seed>${fuzz.seed}</interop.seed>
        <interop.requests>4000</interop.requests>
        <fuzz.scale>4</fuzz.scale>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <!-- The generated applications of the starter's EmptyImportTest. -->
                  <applications>15</applications>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Also runs every test that needs a program, the extended ones too, with an empty PATH. Each has to skip. -->
      <id>without-programs</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>without-programs</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>needs-programs</groups>
                  <excludedGroups>none()</excludedGroups>
                  <includeJUnit5Engines>junit-jupiter</includeJUnit5Engines>
                  <forkCount>1</forkCount>
                  <reportsDirectory>${project.build.directory}/without-programs</reportsDirectory>
                  <environmentVariables>
                    <PATH>${project.build.directory}/no-programs</PATH>
                  </environmentVariables>
                  <systemPropertyVariables>
                    <test.programs.skipped>${project.build.directory}/without-programs.tsv</test.programs.skipped>
                    <test.programs.other.variants>false</test.programs.other.variants>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The quick build, mvn -DskipTests package: it does not even compile the tests. -->
      <id>without-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <checks.phase>none</checks.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <!-- mvn -q prints nothing for minutes, so this tells a user at a terminal what to expect. -->
                <id>announce-build</id>
                <phase>initialize</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="sh" osfamily="unix" failifexecutionfails="false" failonerror="false">
                      <arg value="-c"/>
                      <arg value="(exec >/dev/tty) 2>/dev/null &amp;&amp; echo 'Building Balsa. This takes a minute or two; the first build also downloads 170 MB of libraries.' >/dev/tty"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testResources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- The compiler creates this directory, which activates the profile "after-quick-build". -->
              <generatedSourcesDirectory>${project.build.directory}/unchecked</generatedSourcesDirectory>
            </configuration>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Removes the classes of the quick build. The compiler would find them up to date, and skip static analysis. -->
      <id>after-quick-build</id>
      <activation>
        <file>
          <exists>${basedir}/target/unchecked</exists>
        </file>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>remove-unchecked-classes</id>
                <phase>${checks.phase}</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**/*.class</include>
                        <include>unchecked/**</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For publishing: mvn -Prelease -DskipTests package also builds source and Javadoc jars, and SBOMs. -->
      <id>release</id>
      <properties>
        <attach.phase>package</attach.phase>
        <javadoc.checks>all,-missing</javadoc.checks>
        <javadoc.strict>true</javadoc.strict>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx-maven-plugin.version}</version>
            <executions>
              <execution>
                <!-- One for each module, and target/bom.json for all of them. -->
                <id>sbom</id>
                <phase>package</phase>
                <goals>
                  <goal>makeAggregateBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <!-- The tools are not in Maven Central, but they are in the archives. -->
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn verify -Pcoverage reports what each module's own tests cover, without servers that run as processes. It enforces nothing. -->
      <id>coverage</id>
      <properties>
        <!-- Surefire resolves this late, after JaCoCo has set it. -->
        <test.jvm.agent>@{argLine}</test.jvm.agent>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco-maven-plugin.version}</version>
            <executions>
              <execution>
                <id>coverage-agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>dev.balsa.*</include>
                  </includes>
                </configuration>
              </execution>
              <execution>
                <id>coverage-report</id>
                <goals>
                  <goal>report</goal>
                </goals>
                <configuration>
                  <excludes>
                    <exclude>dev/balsa/api/**</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs PIT instead of the tests, in the modules that name its targets; see jepsen-tests/README.md. It enforces nothing. -->
      <id>mutation</id>
      <properties>
        <maven.test.skip.exec>true</maven.test.skip.exec>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-maven</artifactId>
              <version>${pitest.version}</version>
              <dependencies>
                <dependency>
                  <groupId>org.pitest</groupId>
                  <artifactId>pitest-junit5-plugin</artifactId>
                  <version>${pitest-junit5.version}</version>
                </dependency>
              </dependencies>
              <configuration>
                <parseSurefireConfig>false</parseSurefireConfig>
                <parseSurefireArgLine>false</parseSurefireArgLine>
                <excludedGroups>
                  <group>extended</group>
                </excludedGroups>
                <excludedMethods>
                  <method>toString</method>
                </excludedMethods>
                <!-- The tests run again for every mutant, so properties get few tries, and keep no record of their failures. -->
                <jvmArgs>
                  <arg>-XX:TieredStopAtLevel=1</arg>
                  <arg>-XX:+UseSerialGC</arg>
                  <arg>-Xmx256m</arg>
                  <arg>-Dfuzz.seed=${fuzz.seed}</arg>
                  <arg>-Dfuzz.tries=10</arg>
                  <arg>-Djqwik.shrinking.default=OFF</arg>
                  <arg>-Djqwik.database=</arg>
                  <arg>-Djqwik.reporting.onlyfailures=true</arg>
                </jvmArgs>
              </configuration>
              <executions>
                <execution>
                  <id>mutation</id>
                  <phase>test</phase>
                  <goals>
                    <goal>mutationCoverage</goal>
                  </goals>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!--
        The old stub generator's build for ARM Macs is an x86-64 program. The current one runs there; it writes the same code, and adds
        BlockingV2 stubs, which Balsa does not use and which fail on an old gRPC. So build releases on another platform.
      -->
      <id>mac-on-arm</id>
      <activation>
        <os>
          <family>mac</family>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <grpc.generator.version>${grpc.version}</grpc.generator.version>
      </properties>
    </profile>
    <profile>
      <id>huge-pages</id>
      <activation>
        <file>
          <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
        </file>
      </activation>
      <properties>
        <test.jvm.pages>-XX:+UseTransparentHugePages</test.jvm.pages>
      </properties>
    </profile>
  </profiles>
</project>
