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

    <artifactId>dsfm-api-port</artifactId>

    <name>DSFM API port</name>
    <description>Serves an embedded node over gRPC and JSON.</description>

    <properties>
        <java.module.name>io.dsfm.ratis.api</java.module.name>
        <unshaded.directory>api-port</unshaded.directory>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-node</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-api-port-unshaded</artifactId>
            <optional>true</optional>
        </dependency>
        <!-- For the Javadoc: the unshaded module does not pass on its optional dependencies. -->
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
            <optional>true</optional>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <configuration>
                    <!-- OpenTelemetry is neither included nor relocated, so that the port can use the program's. -->
                    <artifactSet>
                        <includes>
                            <include>io.dsfm:dsfm-api-port-unshaded</include>
                            <include>io.dsfm:dsfm-service</include>
                            <include>com.google.api.grpc:*</include>
                            <include>com.google.code.gson:*</include>
                            <include>com.google.guava:*</include>
                            <include>com.google.protobuf:protobuf-java-util</include>
                            <include>com.nimbusds:*</include>
                            <include>io.grpc:*</include>
                            <include>io.netty:netty-codec-http2</include>
                            <include>io.netty:netty-codec-socks</include>
                            <include>io.netty:netty-handler-proxy</include>
                            <include>io.perfmark:*</include>
                        </includes>
                    </artifactSet>
                    <relocations combine.children="append">
                        <relocation>
                            <pattern>com.google</pattern>
                            <shadedPattern>io.dsfm.shaded.com.google</shadedPattern>
                        </relocation>
                        <relocation>
                            <pattern>com.nimbusds</pattern>
                            <shadedPattern>io.dsfm.shaded.com.nimbusds</shadedPattern>
                        </relocation>
                        <relocation>
                            <pattern>io.grpc</pattern>
                            <shadedPattern>io.dsfm.shaded.io.grpc</shadedPattern>
                        </relocation>
                        <relocation>
                            <pattern>io.perfmark</pattern>
                            <shadedPattern>io.dsfm.shaded.io.perfmark</shadedPattern>
                        </relocation>
                        <!-- The program's own copy of this library works with the program's Protobuf. -->
                        <relocation>
                            <pattern>io.dsfm.service</pattern>
                            <shadedPattern>io.dsfm.shaded.service</shadedPattern>
                        </relocation>
                        <!-- The program may generate these classes from group.proto too. -->
                        <relocation>
                            <pattern>io.dsfm.ratis.api.v1</pattern>
                            <shadedPattern>io.dsfm.shaded.api.v1</shadedPattern>
                        </relocation>
                    </relocations>
                    <filters combine.children="append">
                        <!-- gRPC uses only the status messages. -->
                        <filter>
                            <artifact>com.google.api.grpc:*</artifact>
                            <includes>
                                <include>com/google/rpc/*</include>
                            </includes>
                        </filter>
                        <!-- The versions of the libraries that Nimbus has relocated into itself. -->
                        <filter>
                            <artifact>com.nimbusds:*</artifact>
                            <excludes>
                                <exclude>META-INF/maven/com.g*/**</exclude>
                            </excludes>
                        </filter>
                        <!-- The node must not find this copy's variant source, and no shrinker knows the new names. -->
                        <filter>
                            <artifact>*:*</artifact>
                            <excludes>
                                <exclude>META-INF/services/io.dsfm.statemachine.*</exclude>
                                <exclude>META-INF/proguard/**</exclude>
                                <!-- The port calls no handlers. -->
                                <exclude>META-INF/dsfm/THIRD-PARTY.txt</exclude>
                                <exclude>io/dsfm/service/guard/asm/**</exclude>
                            </excludes>
                        </filter>
                    </filters>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
