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

  <artifactId>apexkv-maelstrom</artifactId>
  <name>ApexKV for Maelstrom</name>
  <description>The kernel behind JSON lines, as a node of the test bench Maelstrom</description>

  <dependencies>
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-kernel</artifactId>
    </dependency>
    <!-- clock, disk and memory of a real host -->
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-server</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>

    <!-- the checker that judges what the router's clients saw, and planted bugs for it -->
    <dependency>
      <groupId>io.apexkv</groupId>
      <artifactId>apexkv-sim-tools</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
