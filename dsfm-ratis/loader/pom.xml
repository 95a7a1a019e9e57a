<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dsfm</groupId>
        <artifactId>dsfm-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>dsfm-loader</artifactId>
    <name>DSFM file loader</name>
    <description>Reads CSV and JSON Lines as the requests of a service, and writes table dumps.</description>

    <properties>
        <java.module.name>io.dsfm.loader</java.module.name>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-client-unshaded</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-node-runtime</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-statemachine-api</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java</artifactId>
        </dependency>
        <dependency>
            <groupId>de.siegmar</groupId>
            <artifactId>fastcsv</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-api-port-unshaded</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-service</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <!-- The CLI tests load files into the same sample application. -->
                    <execution>
                        <id>test-jar</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
