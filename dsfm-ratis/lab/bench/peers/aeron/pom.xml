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

    <artifactId>dsfm-peers-aeron</artifactId>
    <name>Peer benchmark: Aeron Cluster</name>

    <properties>
        <java.module.name>io.dsfm.peers.aeron</java.module.name>
        <!-- Aeron's version, instead of the one that the root POM manages for DSFM. -->
        <agrona.version>2.4.1</agrona.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dsfm</groupId>
            <artifactId>dsfm-peers-core</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.aeron</groupId>
            <artifactId>aeron-cluster</artifactId>
            <version>1.51.0</version>
        </dependency>
    </dependencies>
</project>
