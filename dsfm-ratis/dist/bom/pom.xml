<?xml version="1.0" encoding="UTF-8"?>
<!-- No parent, so that importing this BOM manages only DSFM's own artifacts. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.dsfm</groupId>
    <artifactId>dsfm-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>DSFM bill of materials</name>
    <description>The bill of materials for DSFM's artifacts.</description>
    <url>https://dsfm.io</url>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
            <distribution>repo</distribution>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>The DSFM project</name>
            <organizationUrl>https://dsfm.io</organizationUrl>
        </developer>
    </developers>
    <scm>
        <connection>scm:git:https://dsfm.io/dsfm.git</connection>
        <url>https://dsfm.io</url>
    </scm>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-statemachine-api</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-service</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-service-disk</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-node</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-cli</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-api-port</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-export</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-archive-s3</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-export-kafka</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-client-unshaded</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-node-unshaded</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-cli-unshaded</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-api-port-unshaded</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-bench</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dsfm</groupId>
                <artifactId>dsfm-ratis</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <!-- As in the root POM. The default of Maven 3.8 rejects -DaltDeploymentRepository=ID::URL. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <!-- Lets `mvn spotless:apply` run on all modules. -->
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>
</project>
