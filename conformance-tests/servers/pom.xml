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
  <artifactId>matriarch-test-servers</artifactId>
  <name>Matriarch DCS servers for tests</name>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-server-commands</artifactId></dependency>
    <!-- Optional, because its Netty must not reach the tests of other backends. A module that starts ZooKeeper adds the jars. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
