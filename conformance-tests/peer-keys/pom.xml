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
  <artifactId>matriarch-peer-keys</artifactId>
  <name>Matriarch tests of the keys shared with the peer</name>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-spi</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <!-- What the peer writes, kept once, where it is parsed. -->
      <resource>
        <directory>${project.basedir}/../../engine/src/test/resources</directory>
        <includes><include>io/matriarch/engine/codec/golden/*</include></includes>
      </resource>
    </resources>
  </build>
</project>
