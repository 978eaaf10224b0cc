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

  <artifactId>apexkv-embedded</artifactId>
  <name>ApexKV embedded</name>
  <description>An ApexKV node inside a Java application</description>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-admin</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.bouncycastle</groupId>
          <artifactId>bcpkix-jdk18on</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- -Dlibrary: one modular jar with the server, which exports only io.apexkv.embedded. The kernel is relocated,
         because apexkv-junit brings its own copy, and the module path refuses a package in two jars.
         Bouncy Castle's bcrypt and Commons IO's BOMInputStream are relocated too, so that the application may have any version. -->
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
          </plugin>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <configuration>
              <createSourcesJar>false</createSourcesJar>
              <minimizeJar>true</minimizeJar>
              <artifactSet combine.self="override">
                <includes>io.apexkv:*,org.bouncycastle:bcprov-jdk18on,commons-io:commons-io</includes>
                <excludes>io.apexkv:apexkv-client</excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>org.bouncycastle:*</artifact>
                  <excludes>META-INF/*/*/**,META-INF/BC*,META-INF/MANIFEST.MF,**/*.properties</excludes>
                </filter>
                <filter>
                  <artifact>commons-io:*</artifact>
                  <excludes>META-INF/*/*/**,META-INF/MANIFEST.MF</excludes>
                </filter>
                <filter>
                  <artifact>io.apexkv:*</artifact>
                  <includes>**</includes>
                  <excludes>
                    <exclude>io/apexkv/kernel/base/**</exclude>
                    <exclude>io/apexkv/kernel/wire/**</exclude>
                    <exclude>io/apexkv/admin/tls/Certificates*</exclude>
                    <exclude>META-INF/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>META-INF/LICENSE.md</pattern>
                  <shadedPattern>META-INF/LICENSE-bouncycastle.md</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
                <relocation>
                  <pattern>org.bouncycastle</pattern>
                  <shadedPattern>io.apexkv.embedded.bouncycastle</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>META-INF/(LICENSE|NOTICE).txt</pattern>
                  <shadedPattern>META-INF/$1-commons-io.txt</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
                <relocation>
                  <pattern>org.apache.commons.io</pattern>
                  <shadedPattern>io.apexkv.embedded.commons.io</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.apexkv.kernel</pattern>
                  <shadedPattern>io.apexkv.embedded.kernel</shadedPattern>
                  <excludes>
                    <exclude>io.apexkv.kernel.base.*</exclude>
                    <exclude>io.apexkv.kernel.wire.*</exclude>
                  </excludes>
                </relocation>
              </relocations>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.moditect</groupId>
            <artifactId>moditect-maven-plugin</artifactId>
            <version>1.3.0.Final</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>add-module-info</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <buildDirectory>${project.build.directory}/library</buildDirectory>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <module>
                <moduleInfoSource>
                  module io.apexkv.embedded {
                    requires transitive io.apexkv.client;
                    requires java.logging;
                    requires java.naming;
                    requires jdk.management;
                    requires jdk.net;
                    requires jdk.unsupported;
                    requires org.slf4j;
                    exports io.apexkv.embedded;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
