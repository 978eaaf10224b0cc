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

  <artifactId>apexkv-client</artifactId>
  <name>ApexKV Java client</name>
  <description>A pipelined client whose session and retry core is pure, so that the simulator drives it too</description>

  <properties>
    <!-- When the library is compiled and packed. `./mvnw verify` does neither. -->
    <library.compile>none</library.compile>
    <library.pack>none</library.pack>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-kernel</artifactId>
    </dependency>
  </dependencies>

  <!-- The library is the client as applications get it: one jar without dependencies. It holds two whole packages
       of the kernel, base and wire. ./apex and the tests use the plain jar in target. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>library</id>
            <phase>${library.compile}</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/main/java</root>
                <root>${project.basedir}/../../kernel/src/main/java</root>
              </compileSourceRoots>
              <includes>
                <include>io/apexkv/client/**/*.java</include>
                <include>io/apexkv/kernel/base/*.java</include>
                <include>io/apexkv/kernel/wire/*.java</include>
              </includes>
              <implicit>none</implicit>
              <outputDirectory>${project.build.directory}/library/classes</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>library</id>
            <phase>${library.pack}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classesDirectory>${project.build.directory}/library/classes</classesDirectory>
              <outputDirectory>${project.build.directory}/library</outputDirectory>
              <attach>false</attach>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
                <manifestEntries>
                  <Automatic-Module-Name>io.apexkv.client</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./apex leaves the library's jar in target/library. -->
    <profile>
      <id>fast</id>
      <activation>
        <property>
          <name>fast</name>
        </property>
      </activation>
      <properties>
        <library.compile>prepare-package</library.compile>
        <library.pack>package</library.pack>
      </properties>
    </profile>

    <!-- -Dlibrary: the library's jar replaces the plain one, and Maven installs it. Shading only adds the kernel's
         sources, and takes the kernel out of the POM. -->
    <profile>
      <id>library</id>
      <activation>
        <property>
          <name>library</name>
        </property>
      </activation>
      <properties>
        <library.compile>prepare-package</library.compile>
        <library.pack>package</library.pack>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <configuration>
              <filters>
                <filter>
                  <artifact>io.apexkv:apexkv-kernel</artifact>
                  <includes>
                    <include>io/apexkv/kernel/base/*.java</include>
                    <include>io/apexkv/kernel/wire/*.java</include>
                  </includes>
                </filter>
              </filters>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
