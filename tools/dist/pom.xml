<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-dist</artifactId>
  <packaging>pom</packaging>
  <name>Balsa distribution</name>
  <description>The distribution archive, target/balsa-VERSION.tar.gz: the server, the tools and their libraries.</description>

  <properties>
    <!-- Not a library, so it is not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <!-- Whose native libraries the archive contains: linux-x86_64, linux-aarch_64, osx-x86_64, osx-aarch_64 or windows-x86_64. -->
    <dist.platform>${os.detected.classifier}</dist.platform>
  </properties>

  <!-- The archive is assembled from the jars that these modules collect. -->
  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-server</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-tools</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-bench</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${project.basedir}/../../target" includes="balsa-*.tar.gz,balsa-*.zip,balsa_*.deb" erroronmissingdir="false"/>
                </delete>
                <ant antfile="${project.basedir}/archive.xml" inheritRefs="false">
                  <property name="root" location="${project.basedir}/../.."/>
                  <property name="version" value="${project.version}"/>
                  <property name="platform" value="${dist.platform}"/>
                  <property name="time" value="${project.build.outputTimestamp}"/>
                </ant>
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
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>test-archive</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <!-- all-tests skips the Ant tasks that build, but needs this one. -->
                  <skip>false</skip>
                  <target>
                    <exec executable="${project.basedir}/test/archive" osfamily="unix" failonerror="true"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- See the root pom.xml. -->
      <id>extended</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>test-debian-package</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <!-- all-tests skips the Ant tasks that build, but needs this one. -->
                  <skip>false</skip>
                  <target>
                    <!-- Ant keeps the value if Maven has one. -->
                    <property name="balsa.previous" value=""/>
                    <exec executable="${project.basedir}/test/deb" osfamily="unix" failonerror="true">
                      <arg line="${balsa.previous}"/>
                    </exec>
                    <exec executable="${project.basedir}/test/old-processor" osfamily="unix" failonerror="true"/>
                    <exec executable="${project.basedir}/test/resuming" osfamily="unix" failonerror="true"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Builds an archive for each platform that has native libraries. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>archives-of-all-systems</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <macrodef name="archive-for">
                      <attribute name="platform"/>
                      <sequential>
                        <ant antfile="${project.basedir}/archive.xml" inheritRefs="false">
                          <property name="root" location="${project.basedir}/../.."/>
                          <property name="version" value="${project.version}"/>
                          <property name="platform" value="@{platform}"/>
                          <property name="suffix" value="-@{platform}"/>
                          <property name="time" value="${project.build.outputTimestamp}"/>
                        </ant>
                      </sequential>
                    </macrodef>
                    <archive-for platform="linux-x86_64"/>
                    <archive-for platform="linux-aarch_64"/>
                    <archive-for platform="osx-x86_64"/>
                    <archive-for platform="osx-aarch_64"/>
                    <archive-for platform="windows-x86_64"/>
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
