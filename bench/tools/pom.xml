<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.apexkv</groupId>
    <artifactId>apexkv</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>apexkv-tools</artifactId>
  <name>ApexKV tools</name>
  <description>./apex chaos, demo and dist, and the simulator's commands. No server needs them.</description>

  <properties>
    <!-- As ./apex runs its short commands. -->
    <test-java.more>-XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow</test-java.more>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-checker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-sim</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-sim-tools</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- What runs a node or a browser in a test; -Dfast compiles no tests and so makes no jar of them. -->
    <profile>
      <id>contract</id>
      <activation>
        <property>
          <name>!fast</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.apexkv</groupId>
          <artifactId>apexkv-junit</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.apexkv</groupId>
          <artifactId>apexkv-embedded</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.apexkv</groupId>
          <artifactId>apexkv-server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.apexkv</groupId>
          <artifactId>apexkv-sim</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.apexkv</groupId>
          <artifactId>apexkv-cli</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
    </resources>
  </build>
</project>
