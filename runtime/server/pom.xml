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

  <artifactId>apexkv-server</artifactId>
  <name>ApexKV server</name>
  <description>The kernel on a real machine: sockets, files and a clock</description>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-kernel</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>

    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer</artifactId>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-tests-of-nodes</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/apexkv/server/access/Fuzzer*</include>
                <include>io/apexkv/server/node/ExampleDescriptions*</include>
                <include>io/apexkv/server/node/KeyValueClient*</include>
                <include>io/apexkv/server/node/Opened*</include>
                <include>io/apexkv/server/node/OwnPorts*</include>
                <include>io/apexkv/server/node/RunningNode*</include>
                <include>io/apexkv/server/protocol/redis/RedisSocket*</include>
                <include>io/apexkv/server/loop/RawSocketClient*</include>
                <include>io/apexkv/server/offline/UsedDirectory*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The contract's tests that both hosts extend; -Dfast compiles no tests and so makes no jar of them. -->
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
          <artifactId>apexkv-kernel</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
