<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dsfm</groupId>
        <artifactId>dsfm-peers</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dsfm-peers-jraft</artifactId>
    <name>Peer benchmark: SOFAJRaft</name>

    <properties>
        <java.module.name>io.dsfm.peers.jraft</java.module.name>
        <!-- SOFAJRaft's versions, instead of those that the root POM manages for DSFM. -->
        <asm.version>6.0</asm.version>
        <metrics.version>4.0.2</metrics.version>
        <netty.version>4.1.42.Final</netty.version>
        <protobuf.version>3.25.5</protobuf.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-peers-core</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>com.alipay.sofa</groupId>
            <artifactId>jraft-core</artifactId>
            <version>1.4.1</version>
        </dependency>
    </dependencies>
</project>
