<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vaultdr</groupId>
    <artifactId>vault-dr</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>rehearsal</artifactId>
  <name>vault-dr rehearsal</name>

  <properties>
    <!-- These tests wait for servers more than they compute. -->
    <surefire.forks>2</surefire.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vaultdr</groupId>
      <artifactId>functions</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Servers, certificates and free ports: what the functions are tested against. -->
      <groupId>io.vaultdr</groupId>
      <artifactId>functions</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.vaultdr</groupId>
      <artifactId>infra-cdk</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>software.amazon.event.ruler</groupId>
      <artifactId>event-ruler</artifactId>
    </dependency>
    <dependency>
      <groupId>com.amazonaws</groupId>
      <artifactId>aws-lambda-java-runtime-interface-client</artifactId>
    </dependency>
  </dependencies>
</project>
