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

  <artifactId>apexkv-sim</artifactId>
  <name>ApexKV simulator</name>
  <description>A seeded world that tests the kernel, and the checks that judge it</description>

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
      <artifactId>apexkv-checker</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-tests-of-tools-and-commands</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/apexkv/sim/page/Chromium*</include>
                <include>io/apexkv/sim/page/JsonReader*</include>
                <include>io/apexkv/sim/run/PathSearch*</include>
                <include>io/apexkv/sim/run/Sabotage*</include>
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

    <!-- -Dlibrary: the jar holds those packages of the kernel that the client's library does not hold. So no package
         is in two jars of an application, which the module path would refuse. -->
    <profile>
      <id>library</id>
      <activation>
        <property>
          <name>library</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- What applications program against. -->
              <sourceFileIncludes>
                <include>io/apexkv/sim/guest/*.java</include>
                <include>io/apexkv/sim/plan/*.java</include>
              </sourceFileIncludes>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <configuration>
              <filters>
                <filter>
                  <artifact>io.apexkv:apexkv-kernel</artifact>
                  <excludes>
                    <exclude>io/apexkv/kernel/base/**</exclude>
                    <exclude>io/apexkv/kernel/wire/**</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The full tier simulates for minutes. -->
    <profile>
      <id>optimized</id>
      <activation>
        <property>
          <name>tier</name>
        </property>
      </activation>
      <properties>
        <test-java.more>${tests.optimized}</test-java.more>
      </properties>
    </profile>
  </profiles>
</project>
