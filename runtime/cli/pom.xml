<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.apexkv</groupId>
    <artifactId>apexkv</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>apexkv-cli</artifactId>
  <name>ApexKV command line</name>
  <description>./apex: nodes, local clusters, a client, and an operator's commands</description>

  <properties>
    <netty.version>4.2.17.Final</netty.version>
    <!-- As ./apex runs its short commands. -->
    <test-java.more>-XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow</test-java.more>
  </properties>

  <!-- The tests' Vert.x must not replace the Netty that gRPC brings. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-kernel</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-console</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-http</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-ffm</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>net.logstash.logback</groupId>
      <artifactId>logstash-logback-encoder</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- What runs a node or jetcd in a test; -Dfast compiles no tests and so makes no jar of them. -->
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
          <artifactId>apexkv-server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <version>${jetcd.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-grpc</artifactId>
          <version>${vertx.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>io.grpc</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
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
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-tests-of-commands</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/apexkv/cli/ApexRun*</include>
                <include>io/apexkv/cli/local/ReleasedArchive*</include>
                <include>io/apexkv/cli/node/SpawnedNode*</include>
                <include>io/apexkv/cli/status/ExampleDescriptions*</include>
                <include>io/apexkv/cli/tls/Keys*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
