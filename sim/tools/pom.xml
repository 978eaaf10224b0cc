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

  <artifactId>apexkv-sim-tools</artifactId>
  <name>ApexKV tools of the simulator</name>
  <description>Campaigns, mutants, replays, and the commands that run them</description>

  <properties>
    <!-- The tests end before optimized code would pay for itself. The other options are for Redefiner. -->
    <test-java.more>-XX:TieredStopAtLevel=1 -Djdk.attach.allowAttachSelf=true -XX:+EnableDynamicAgentLoading</test-java.more>
  </properties>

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
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-sim</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-console</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jacoco</groupId>
      <artifactId>org.jacoco.core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pitest</groupId>
      <artifactId>pitest</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>src/main/java</directory>
        <targetPath>META-INF/sources</targetPath>
      </resource>
      <!-- The golden scenarios, so that ./apex scenario and the hunt for mutants have them at hand. -->
      <resource>
        <directory>../scenarios</directory>
        <targetPath>scenarios</targetPath>
      </resource>
      <resource>
        <directory>../mutants</directory>
        <targetPath>sim/mutants</targetPath>
        <includes>
          <include>*.mutant</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <!-- Maven keeps the copy of a deleted or renamed resource, and every copied mutant is loaded. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>remove-copied-mutants</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.outputDirectory}/sim/mutants</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A browser and broken kernels for tests; -Dfast compiles no tests and so makes no jar of them. -->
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
          <artifactId>apexkv-sim</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
