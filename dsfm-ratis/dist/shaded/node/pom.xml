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

    <artifactId>dsfm-node</artifactId>

    <name>DSFM node</name>
    <description>Runs deterministic state machines on Raft groups, using Apache Ratis.</description>

    <properties>
        <java.module.name>io.dsfm.node</java.module.name>
        <unshaded.sources>${project.build.directory}/unshaded-sources</unshaded.sources>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-client</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-node-unshaded</artifactId>
            <optional>true</optional>
        </dependency>
        <!-- For the Javadoc. It is neither included nor relocated, so that the node uses the program's. -->
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-core</artifactId>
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
                                    <directory>../../../core/src/main/java</directory>
                                </resource>
                                <resource>
                                    <directory>../../../node/src/main/java</directory>
                                </resource>
                                <resource>
                                    <directory>../../../tools/src/main/java</directory>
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
                            <include>io.dsfm:dsfm-core</include>
                            <include>io.dsfm:dsfm-node-runtime</include>
                            <include>io.dsfm:dsfm-node-unshaded</include>
                            <include>com.fasterxml.jackson.core:*</include>
                            <include>io.dropwizard.metrics:*</include>
                            <include>io.netty:netty-codec-compression</include>
                            <include>io.netty:netty-codec-http</include>
                            <include>io.prometheus:*</include>
                            <include>org.agrona:*</include>
                            <include>org.apache.ratis:*</include>
                            <include>org.hdrhistogram:*</include>
                            <include>org.jctools:*</include>
                            <include>org.webjars.npm:*</include>
                        </includes>
                    </artifactSet>
                    <filters combine.children="append">
                        <!-- Leaves out gRPC and the rest of Ratis's own transports, which are 14 MB. -->
                        <filter>
                            <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                            <includes>
                                <include>META-INF/LICENSE*</include>
                                <include>META-INF/NOTICE*</include>
                                <include>org/apache/ratis/thirdparty/com/codahale/**</include>
                                <include>org/apache/ratis/thirdparty/com/google/common/**</include>
                                <include>org/apache/ratis/thirdparty/com/google/protobuf/**</include>
                                <include>org/apache/ratis/thirdparty/com/google/thirdparty/**</include>
                                <include>org/apache/ratis/thirdparty/io/netty/buffer/**</include>
                                <include>org/apache/ratis/thirdparty/io/netty/util/**</include>
                            </includes>
                        </filter>
                    </filters>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
