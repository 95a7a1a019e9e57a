<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dsfm</groupId>
        <artifactId>dsfm-shaded-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dsfm-cli</artifactId>

    <name>DSFM command line</name>
    <description>The dsfm command line, with which LocalCluster runs its nodes.</description>

    <properties>
        <java.module.name>io.dsfm.cli</java.module.name>
        <unshaded.sources>${project.build.directory}/unshaded-sources</unshaded.sources>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-node</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-cli-unshaded</artifactId>
            <optional>true</optional>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <executions>
                    <!-- The sources and Javadoc jars cover all modules of the shaded jar. -->
                    <execution>
                        <id>collect-sources</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>copy-resources</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${unshaded.sources}</outputDirectory>
                            <resources>
                                <resource>
                                    <directory>../../../cli/src/main/java</directory>
                                </resource>
                                <resource>
                                    <directory>../../../loader/src/main/java</directory>
                                </resource>
                            </resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <configuration>
                    <artifactSet>
                        <includes>
                            <include>io.dsfm:dsfm-cli-unshaded</include>
                            <include>io.dsfm:dsfm-loader</include>
                            <include>ch.qos.logback:*</include>
                            <include>com.fasterxml.jackson.core:jackson-annotations</include>
                            <include>com.fasterxml.jackson.core:jackson-databind</include>
                            <include>de.siegmar:*</include>
                            <include>info.picocli:*</include>
                        </includes>
                    </artifactSet>
                    <filters combine.children="append">
                        <!-- ProgramLog chooses Logback, and only in DSFM's own processes. -->
                        <filter>
                            <artifact>ch.qos.logback:logback-classic</artifact>
                            <excludes>
                                <exclude>META-INF/services/org.slf4j.*</exclude>
                            </excludes>
                        </filter>
                    </filters>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
