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
  <artifactId>matriarch-test-lab</artifactId>
  <name>Matriarch cluster tools for tests and benchmarks</name>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-distribution</artifactId><version>${project.version}</version></dependency>
    <dependency>
      <groupId>io.matriarch</groupId>
      <artifactId>matriarch-conformance-tests</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
