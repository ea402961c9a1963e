<?xml version="1.0" encoding="UTF-8"?>
<!-- A plug-in for Matriarch to begin with: rename it, and add the client library of your store. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example.matriarch</groupId>
  <artifactId>matriarch-dcs-store</artifactId>
  <version>1.0.0</version>
  <name>Matriarch on STORE</name>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <matriarch.version>0.4.0</matriarch.version>
    <!-- The folder repo/ of a distribution; the default fits this project inside its examples/. -->
    <matriarch.repository>file://${project.basedir}/../../repo</matriarch.repository>
    <!-- A test that hangs fails by its name, also where nothing can interrupt it. Long: one test plays all histories. -->
    <tests.method.timeout>30 m</tests.method.timeout>
  </properties>

  <repositories>
    <repository>
      <id>matriarch</id>
      <url>${matriarch.repository}</url>
      <!-- A folder on this machine carries no checksums. -->
      <releases><checksumPolicy>ignore</checksumPolicy></releases>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.matriarch</groupId>
        <artifactId>matriarch-bom</artifactId>
        <version>${matriarch.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Matriarch shows a plug-in the SPI and the logging API, so neither is packed: provided. -->
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-spi</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version><scope>provided</scope></dependency>
    <!-- The plug-in bundles this library, like the client of its store. -->
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-dcs-library</artifactId></dependency>
    <dependency><groupId>io.matriarch</groupId><artifactId>matriarch-conformance-tests</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.10</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <compilerArgs><arg>-Xlint:all,-processing,-serial,-classfile</arg><arg>-Werror</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <trimStackTrace>true</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <argLine>-Xmx512m</argLine>
          <!-- Told in the report of the kit: classes that are not packed yet carry no version. -->
          <systemPropertyVariables><conformance.plugin.version>${project.version}</conformance.plugin.version></systemPropertyVariables>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.testable.method.default = ${tests.method.timeout}
              junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <!-- target/plugin is the folder that goes to plugins/store of a distribution. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <outputDirectory>${project.build.directory}/plugin</outputDirectory>
          <archive>
            <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
            <!-- The SPI that this is built for: Matriarch refuses a plug-in of another one in one sentence. -->
            <manifestEntries><Matriarch-SPI>1</Matriarch-SPI></manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>plugin-folder</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/plugin</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
