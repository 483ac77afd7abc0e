<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>balsa-server</artifactId>
  <name>Balsa server</name>
  <description>The server, as a process or embedded in an application, and the test kit.</description>

  <properties>
    <module-info.phase>package</module-info.phase>
    <!-- The module descriptor is not among the sources, so Javadoc has to use the class path. -->
    <legacyMode>true</legacyMode>
    <module-info.name>balsa.server</module-info.name>
    <!-- All other modules wait for this one, so its tests may use the whole machine. They wait half of their time. -->
    <test.jvms>4</test.jvms>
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
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <optional>true</optional>
    </dependency>
    <!--
      gRPC's artifacts must have one version. As direct dependencies, they win over older ones that other libraries depend on.
      client/pom.xml explains the exclusions.
    -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
      <exclusions>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-core</artifactId>
      <exclusions>
        <exclusion>
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotations</artifactId>
        </exclusion>
      </exclusions>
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
          <!-- Only needed for the binary log and channelz, which are not used. -->
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java-util</artifactId>
        </exclusion>
        <exclusion>
          <!-- It asks for another flavour than the rest of gRPC. -->
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.api.grpc</groupId>
          <artifactId>proto-google-common-protos</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only to compile against; see the root pom.xml. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.compile.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- Lets clients reach an embedded server without a port. -->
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
      <exclusions>
        <exclusion>
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotations</artifactId>
        </exclusion>
      </exclusions>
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
      <groupId>org.springframework.security</groupId>
      <artifactId>spring-security-crypto</artifactId>
    </dependency>
    <!-- Optional: JSON Web Tokens. The launcher includes it. -->
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>simpleclient</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>simpleclient_hotspot</artifactId>
    </dependency>
    <!-- Optional: tracing. The exporter uses our gRPC, so it needs no other HTTP client. The launcher includes it. -->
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
      <!-- The test kit (dev.balsa.testkit) is a JUnit extension. Its users have JUnit already; others do not get it. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- Optional: an embedded server needs it only for self-signed certificates. The launcher includes it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Optional: loaded at run time for encrypted backups. The launcher includes it. -->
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
    <!-- Optional: backups in S3. The launcher includes it. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Turns the token of a Kubernetes service account into credentials. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For jose4j and the SDK, in the version of the provider. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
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
            <id>allowed-dependencies</id>
            <phase>${checks.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>New dependency: give the reason in the root pom.xml, and add it to the list in server/pom.xml.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                  </excludes>
                  <includes>
                    <!-- Balsa's modules. -->
                    <include>dev.balsa:balsa-raft</include>
                    <include>dev.balsa:balsa-wal</include>
                    <include>dev.balsa:balsa-raft-node</include>
                    <include>dev.balsa:balsa-mvcc</include>
                    <include>dev.balsa:balsa-watch</include>
                    <include>dev.balsa:balsa-client</include>
                    <include>dev.balsa:balsa-client-libraries</include>
                    <!-- The client's dependencies. -->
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
                    <!-- The server's dependencies. -->
                    <include>io.grpc:grpc-services</include>
                    <include>io.grpc:grpc-inprocess</include>
                    <include>org.rocksdb:rocksdbjni</include>
                    <include>org.agrona:agrona</include>
                    <include>org.jctools:jctools-core</include>
                    <include>org.snakeyaml:snakeyaml-engine</include>
                    <include>org.springframework.security:spring-security-crypto</include>
                    <include>io.prometheus:simpleclient</include>
                    <include>io.prometheus:simpleclient_hotspot</include>
                    <include>io.prometheus:simpleclient_tracer_common</include>
                    <include>io.prometheus:simpleclient_tracer_otel</include>
                    <include>io.prometheus:simpleclient_tracer_otel_agent</include>
                    <!-- Optional: the launcher includes them; applications that embed the server do not get them. -->
                    <include>org.bouncycastle:bcpkix-jdk18on</include>
                    <include>org.bouncycastle:bcutil-jdk18on</include>
                    <include>org.bouncycastle:bcprov-jdk18on</include>
                    <include>com.exceptionfactory.jagged:jagged-api</include>
                    <include>com.exceptionfactory.jagged:jagged-bech32</include>
                    <include>com.exceptionfactory.jagged:jagged-framework</include>
                    <include>com.exceptionfactory.jagged:jagged-x25519</include>
                    <include>software.amazon.awssdk:*</include>
                    <include>org.reactivestreams:reactive-streams</include>
                    <include>org.bitbucket.b_c:jose4j</include>
                    <include>org.slf4j:slf4j-api</include>
                    <include>org.slf4j:slf4j-nop</include>
                    <include>io.opentelemetry:opentelemetry-api</include>
                    <include>io.opentelemetry:opentelemetry-common</include>
                    <include>io.opentelemetry:opentelemetry-context</include>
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
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <!-- The .proto files would be in the client's package etcdserverpb, and Java modules cannot share a package. -->
          <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
          <importPaths>
            <importPath>${project.basedir}/../client/src/main/proto</importPath>
          </importPaths>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The tests run with the protobuf that users get, not with the one for the compiler. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>com.google.protobuf:protobuf-java</classpathDependencyExcludes>
          <additionalClasspathDependencies>
            <dependency>
              <groupId>com.google.protobuf</groupId>
              <artifactId>protobuf-java</artifactId>
              <version>${protobuf.version}</version>
            </dependency>
          </additionalClasspathDependencies>
        </configuration>
      </plugin>

      <!--
        Builds target/launch, from which bin/balsa runs: lib/ (all jars), version.txt (the output of the version flag), native/ (libraries
        that would otherwise be unpacked at every start) and archives/ (the class archive). Only lib/ is required.
      -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <!-- For lib/: the compiler's version has displaced this one from the module's dependencies. -->
        <dependencies>
          <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java</artifactId>
            <version>${protobuf.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <!--
              Takes the commit from the file that git archive fills in, else from this checkout's repository, else it is unknown. The date
              is the commit's, so that the build stays reproducible. The plugin needs the test jars, which no earlier phase is sure to have.
            -->
            <id>identify-commit</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <loadfile property="commit.archived" srcFile="${project.basedir}/src/build/commit.txt"/>
                <property environment="env"/>
                <condition property="git.installed">
                  <or>
                    <available file="git" filepath="${env.PATH}"/>
                    <os family="windows"/>
                  </or>
                </condition>
                <exec if:set="git.installed" executable="git"
                    outputproperty="commit.checked.out" errorproperty="commit.error" failifexecutionfails="false">
                  <arg value="--git-dir=${project.basedir}/../.git"/>
                  <arg line="-c log.showSignature=false log -1 --date=short"/>
                  <arg value="--format=%H %cd"/>
                </exec>
                <loadresource property="balsa.commit">
                  <string value="${commit.archived} ${commit.checked.out}"/>
                  <filterchain>
                    <tokenfilter>
                      <filetokenizer/>
                      <replaceregex pattern="^.*?([0-9a-f]{8})[0-9a-f]{32}.*|^.*" replace="\1" flags="s"/>
                    </tokenfilter>
                  </filterchain>
                </loadresource>
                <loadresource property="balsa.commit.date">
                  <string value="${commit.archived} ${commit.checked.out}"/>
                  <filterchain>
                    <tokenfilter>
                      <filetokenizer/>
                      <replaceregex pattern="^.*?[0-9a-f]{40} ([0-9-]{10}).*|^.*" replace="\1" flags="s"/>
                    </tokenfilter>
                  </filterchain>
                </loadresource>
                <property name="balsa.commit" value="unknown"/>
                <property name="balsa.commit.date" value="unknown"/>
                <echo file="${project.build.outputDirectory}/dev/balsa/server/version.properties" append="true"
                    message="commit=${balsa.commit}&#10;commit.date=${balsa.commit.date}&#10;"/>
                <copy todir="${project.build.directory}/launch" overwrite="true">
                  <fileset dir="${project.basedir}/src/launch"/>
                  <filterchain>
                    <expandproperties/>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>launch-accelerators</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Starts empty, because a leftover jar of another version would be loaded, too. -->
                <delete dir="${project.build.directory}/launch/lib"/>
                <copy todir="${project.build.directory}/launch/lib" flatten="true" preservelastmodified="true">
                  <restrict>
                    <path refid="maven.runtime.classpath"/>
                    <type type="file"/>
                  </restrict>
                  <restrict>
                    <path refid="maven.plugin.classpath"/>
                    <name regex="protobuf-java-[^/]*[.]jar$"/>
                  </restrict>
                </copy>
                <copy file="${project.build.directory}/${project.build.finalName}.jar" todir="${project.build.directory}/launch/lib"/>
                <!--
                  Service lookups read the manifest of every jar, and BouncyCastle's has signatures for 6,000 classes. They are only needed
                  to register it as a security provider, so they are removed. Scanners no longer know such a jar by its checksum, and read
                  its name and version from pom.properties or the manifest.
                -->
                <macrodef name="unsign">
                  <attribute name="bundle"/>
                  <attribute name="jar" default="@{bundle}-jdk18on-${bouncycastle.version}.jar"/>
                  <attribute name="work" default="${project.build.directory}/unsigned"/>
                  <sequential>
                    <move file="${project.build.directory}/launch/lib/@{jar}" todir="@{work}"/>
                    <echo file="@{work}/pom.properties"
                        message="groupId=org.bouncycastle&#10;artifactId=@{bundle}-jdk18on&#10;version=${bouncycastle.version}&#10;"/>
                    <jar destfile="${project.build.directory}/launch/lib/@{jar}" filesonly="true"
                        modificationtime="${project.build.outputTimestamp}">
                      <manifest>
                        <attribute name="Bundle-SymbolicName" value="@{bundle}"/>
                        <attribute name="Bundle-Version" value="${bouncycastle.version}"/>
                      </manifest>
                      <zipfileset src="@{work}/@{jar}" includes="org/**,META-INF/LICENSE*"/>
                      <zipfileset file="@{work}/pom.properties" prefix="META-INF/maven/org.bouncycastle/@{bundle}-jdk18on"/>
                    </jar>
                    <delete dir="@{work}"/>
                  </sequential>
                </macrodef>
                <unsign bundle="bcpkix"/>
                <unsign bundle="bcprov"/>
                <unsign bundle="bcutil"/>
                <!-- Compile-time annotations are not needed at run time. -->
                <delete>
                  <fileset dir="${project.build.directory}/launch/lib"
                      includes="animal-sniffer-annotations-*,annotations-*,error_prone_annotations-*,j2objc-annotations-*,jsr305-*,listenablefuture-*"/>
                </delete>
                <!--
                  Registers the server's LoggerFinder for the launchers only: applications that embed the server keep their own logging.
                -->
                <jar destfile="${project.build.directory}/launch/lib/0-first.jar" basedir="${project.build.outputDirectory}"
                    includes="dev/balsa/server/version.properties">
                  <service type="java.lang.System$$LoggerFinder" provider="dev.balsa.server.platform.logging.ServerLoggerFinder"/>
                </jar>
                <!-- Deletes the files first: a running server has them mapped, and would crash if they were overwritten. -->
                <delete dir="${project.build.directory}/launch/native"/>
                <unzip dest="${project.build.directory}/launch/native">
                  <fileset dir="${project.build.directory}/launch/lib" includes="rocksdbjni-*.jar,grpc-netty-shaded-*.jar"/>
                  <patternset includes="librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so,META-INF/native/lib*_epoll_*.so,META-INF/native/lib*_tcnative_linux_*.so"/>
                  <mapper type="flatten"/>
                </unzip>
                <!-- The class archive only shortens the start, so the build also succeeds without it, as on Windows. -->
                <delete dir="${project.build.directory}/launch/archives"/>
                <exec executable="sh" osfamily="unix" failifexecutionfails="false" failonerror="false"
                    output="${project.build.directory}/launch/training.log">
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
          <artifactId>balsa-programs</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-raft</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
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
          <groupId>com.google.guava</groupId>
          <artifactId>guava-testlib</artifactId>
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
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- Other versions of gRPC, Gson and protobuf, for OtherVersionsTest. -->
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
                      <groupId>com.google.code.gson</groupId>
                      <artifactId>gson</artifactId>
                      <version>${gson.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.protobuf</groupId>
                      <artifactId>protobuf-java</artifactId>
                      <version>${protobuf.oldest.version}</version>
                      <outputDirectory>${project.build.directory}/other-versions/oldest</outputDirectory>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <!-- For the tests in tools that need a server or a cluster. -->
                <id>test-jar</id>
                <goals>
                  <goal>test-jar</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>**/ServerCluster*.class</include>
                    <include>**/SingleServer.class</include>
                    <include>**/SkewedClock.class</include>
                    <include>**/Calls.class</include>
                    <include>**/LogTap*.class</include>
                    <include>**/Browser.class</include>
                    <include>**/Browser$*.class</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses>
                <param>dev.balsa.server.member.damage.DamagePolicy*</param>
                <param>dev.balsa.server.member.damage.HashTally</param>
                <param>dev.balsa.server.member.membership.VoterPolicy*</param>
                <param>dev.balsa.server.member.membership.LeaderPolicy</param>
                <param>dev.balsa.server.member.membership.OptInPolicy</param>
                <param>dev.balsa.server.member.membership.ReconfigurationCheck</param>
                <param>dev.balsa.server.cluster.join.RemovalPolicy</param>
                <param>dev.balsa.server.member.leases.LeaseExpiryTracker*</param>
                <param>dev.balsa.server.member.leases.LeaseQueue</param>
                <param>dev.balsa.server.member.leases.InheritedLeases</param>
                <param>dev.balsa.server.member.leases.ObsoleteExpiry</param>
                <param>dev.balsa.server.member.leases.RevocationPacer</param>
              </targetClasses>
              <targetTests>
                <param>dev.balsa.server.member.damage.DamagePolicy*Test</param>
                <param>dev.balsa.server.member.damage.HashVerdictTest</param>
                <param>dev.balsa.server.member.damage.TieDeclarationTest</param>
                <param>dev.balsa.server.member.membership.*Policy*Test</param>
                <param>dev.balsa.server.member.membership.ReconfigurationCheckTest</param>
                <param>dev.balsa.server.cluster.join.RemovalPolicyTest</param>
                <param>dev.balsa.server.member.leases.*Test</param>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

</project>
