<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.apexkv</groupId>
    <artifactId>apexkv</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>apexkv-client</artifactId>
  <name>ApexKV Java client</name>
  <description>A pipelined client whose session and retry core is pure, so that the simulator drives it too</description>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-kernel</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- -Dlibrary: the client as applications get it. One jar without dependencies, which holds the
         classes of the kernel that know the wire format, and its sources and javadoc jars. -->
    <profile>
      <id>library</id>
      <activation>
        <property>
          <name>library</name>
        </property>
      </activation>
      <build>
        <!-- ./apex and the tests use the plain jar in target. -->
        <directory>${project.basedir}/target/library</directory>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <configuration>
              <excludeResources>true</excludeResources>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <detectOfflineLinks>false</detectOfflineLinks>
              <quiet>true</quiet>
              <additionalOptions>--no-fonts</additionalOptions>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <forceCreation>true</forceCreation>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>io.apexkv.client</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <version>3.6.2</version>
            <configuration>
              <dependencyReducedPomLocation>${project.build.directory}/pom.xml</dependencyReducedPomLocation>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/sources/**</exclude>
                    <exclude>META-INF/maven/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.apexkv:apexkv-kernel</artifact>
                  <includes>
                    <include>io/apexkv/kernel/base/**</include>
                    <include>io/apexkv/kernel/wire/**</include>
                    <include>io/apexkv/kernel/Limits*</include>
                    <include>io/apexkv/kernel/Memory.class</include>
                    <include>io/apexkv/kernel/Member.class</include>
                    <include>io/apexkv/kernel/*Id.class</include>
                  </includes>
                </filter>
              </filters>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>shade</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
