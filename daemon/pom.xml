<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.matriarch</groupId>
    <artifactId>matriarch-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>matriarch-daemon</artifactId>
  <name>Matriarch daemon</name>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-engine</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-postgres</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
