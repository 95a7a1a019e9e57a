<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dsfm</groupId>
        <artifactId>dsfm-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../../../pom.xml</relativePath>
    </parent>

    <artifactId>dsfm-peers</artifactId>
    <packaging>pom</packaging>
    <name>Peer benchmark</name>
    <description>Measures DSFM and other replicated state machines. Each system has its own module and class path.</description>

    <modules>
        <module>core</module>
        <module>dsfm</module>
    </modules>

    <properties>
        <!-- Not published. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.install.skip>true</maven.install.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- For Aeron and the other implementations. -->
        <test.opens>${jvm.opens}</test.opens>
    </properties>

    <profiles>
        <profile>
            <!-- Only this profile downloads the other systems. -->
            <id>peers</id>
            <modules>
                <module>jraft</module>
                <module>aeron</module>
                <module>jgroups</module>
            </modules>
            <properties>
                <!-- The peers' own dependencies do not converge. -->
                <enforcer.skipRules>dependencyConvergence</enforcer.skipRules>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <!-- For run.sh. -->
                            <execution>
                                <id>write-class-path</id>
                                <phase>package</phase>
                                <goals>
                                    <goal>build-classpath</goal>
                                </goals>
                                <configuration>
                                    <outputFile>${project.build.directory}/class-path</outputFile>
                                    <includeScope>runtime</includeScope>
                                    <regenerateFile>true</regenerateFile>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
