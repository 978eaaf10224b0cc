<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.apexkv</groupId>
    <artifactId>apexkv</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>apexkv-kernel</artifactId>
  <name>ApexKV kernel</name>
  <description>The server as one pure, single-threaded, deterministic state machine; java.base alone</description>

  <properties>
    <!-- Its properties run long enough for the full compiler. -->
    <tests.compiler></tests.compiler>
  </properties>

  <build>
    <plugins>
      <!-- The contract's tests, which every host extends. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>contract</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/apexkv/kernel/contract/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dlibrary: also sources and javadoc jars. -->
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
              <!-- What applications meet in the signatures of the other modules. -->
              <sourceFileIncludes>
                <include>io/apexkv/kernel/*.java</include>
                <include>io/apexkv/kernel/base/*.java</include>
                <include>io/apexkv/kernel/wire/*.java</include>
              </sourceFileIncludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Each tier gets its own JVMs: the full tier is slow without C2, and the quick tier's allocation counts vary with it. -->
    <profile>
      <id>tier-all</id>
      <activation>
        <property>
          <name>tier</name>
          <value>all</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <excludedGroups>full,${tests.without}</excludedGroups>
                  <argLine>${test-java.options} -XX:TieredStopAtLevel=1</argLine>
                </configuration>
              </execution>
              <execution>
                <id>full</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>full</groups>
                  <argLine>${test-java.options} ${tests.optimized}</argLine>
                  <reportNameSuffix>full</reportNameSuffix>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
