<?xml version="1.0" encoding="UTF-8"?>
<!-- For authors of plug-ins: the versions that belong together. No parent, so that nothing else is imported. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.matriarch</groupId>
  <artifactId>matriarch-bom</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Matriarch BOM for plug-ins</name>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>5.13.4</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-spi</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-dcs-library</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-containers</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <pluginManagement>
      <plugins>
        <!-- Only so that 'mvn spotless:check' at the top finds it here as well, where there is nothing to format. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
