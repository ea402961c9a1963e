<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.matriarch</groupId>
    <artifactId>matriarch-parent</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>matriarch-conformance-containers</artifactId>
  <name>Matriarch conformance kit in containers</name>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-spi</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-dcs-etcd</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-dcs-consul</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
