<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dsfm</groupId>
        <artifactId>dsfm-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>

    <artifactId>dsfm-shaded-parent</artifactId>
    <packaging>pom</packaging>

    <name>DSFM shaded artifacts</name>
    <description>Builds the artifacts that run inside other programs, with DSFM's libraries relocated into them.</description>

    <modules>
        <module>client</module>
        <module>node</module>
        <module>api-port</module>
        <module>cli</module>
    </modules>

    <properties>
        <!-- The sources of the unshaded module. Each module depends on that one optionally, so that programs do not get it. -->
        <unshaded.sources>${project.basedir}/../../../${unshaded.directory}/src/main/java</unshaded.sources>
    </properties>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <resource>
                <directory>..</directory>
                <targetPath>META-INF</targetPath>
                <includes>
                    <include>THIRD-PARTY.txt</include>
                </includes>
            </resource>
            <resource>
                <directory>../../../..</directory>
                <targetPath>META-INF</targetPath>
                <includes>
                    <include>LICENSE</include>
                </includes>
            </resource>
        </resources>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <configuration>
                        <!-- Otherwise a second build would shade the shaded jar. -->
                        <forceCreation>true</forceCreation>
                    </configuration>
                    <executions>
                        <execution>
                            <id>unshaded-sources</id>
                            <phase>verify</phase>
                            <goals>
                                <goal>jar</goal>
                            </goals>
                            <configuration>
                                <classesDirectory>${unshaded.sources}</classesDirectory>
                                <classifier>sources</classifier>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-source-plugin</artifactId>
                    <configuration>
                        <skipSource>true</skipSource>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-javadoc-plugin</artifactId>
                    <configuration>
                        <sourcepath>${unshaded.sources}</sourcepath>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-shade-plugin</artifactId>
                    <version>${shade-plugin.version}</version>
                    <executions>
                        <execution>
                            <id>shade</id>
                            <phase>package</phase>
                            <goals>
                                <goal>shade</goal>
                            </goals>
                        </execution>
                    </executions>
                    <configuration>
                        <createDependencyReducedPom>false</createDependencyReducedPom>
                        <relocations>
                            <relocation>
                                <pattern>ch.qos.logback</pattern>
                                <shadedPattern>io.dsfm.shaded.ch.qos.logback</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>com.codahale.metrics</pattern>
                                <shadedPattern>io.dsfm.shaded.com.codahale.metrics</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>com.fasterxml.jackson</pattern>
                                <shadedPattern>io.dsfm.shaded.com.fasterxml.jackson</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>com.google.protobuf</pattern>
                                <shadedPattern>io.dsfm.shaded.com.google.protobuf</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>de.siegmar</pattern>
                                <shadedPattern>io.dsfm.shaded.de.siegmar</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.netty</pattern>
                                <shadedPattern>io.dsfm.shaded.io.netty</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.prometheus</pattern>
                                <shadedPattern>io.dsfm.shaded.io.prometheus</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.HdrHistogram</pattern>
                                <shadedPattern>io.dsfm.shaded.org.HdrHistogram</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.agrona</pattern>
                                <shadedPattern>io.dsfm.shaded.org.agrona</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.apache.ratis</pattern>
                                <shadedPattern>io.dsfm.shaded.org.apache.ratis</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.jctools</pattern>
                                <shadedPattern>io.dsfm.shaded.org.jctools</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.slf4j</pattern>
                                <shadedPattern>io.dsfm.shaded.org.slf4j</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>org.snakeyaml</pattern>
                                <shadedPattern>io.dsfm.shaded.org.snakeyaml</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>picocli</pattern>
                                <shadedPattern>io.dsfm.shaded.picocli</shadedPattern>
                            </relocation>
                            <!-- Netty derives the name of its native library from its package. -->
                            <relocation>
                                <pattern>META-INF/native/libnetty</pattern>
                                <shadedPattern>META-INF/native/libio_dsfm_shaded_netty</shadedPattern>
                            </relocation>
                            <!-- Resources and system properties that the program's own copies of the libraries use too. -->
                            <relocation>
                                <pattern>META-INF/maven/</pattern>
                                <shadedPattern>META-INF/maven/dsfm-shaded/</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>META-INF/resources/webjars/</pattern>
                                <shadedPattern>io/dsfm/shaded/webjars/</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>logback.configurationFile</pattern>
                                <shadedPattern>io.dsfm.shaded.logback.configurationFile</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>logback.xml</pattern>
                                <shadedPattern>dsfm-logback.xml</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>logback-test.xml</pattern>
                                <shadedPattern>dsfm-logback-test.xml</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>ratis-version</pattern>
                                <shadedPattern>dsfm-ratis-version</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>slf4j.provider</pattern>
                                <shadedPattern>io.dsfm.shaded.slf4j.provider</shadedPattern>
                            </relocation>
                        </relocations>
                        <filters>
                            <filter>
                                <artifact>*:*</artifact>
                                <excludes>
                                    <exclude>module-info.class</exclude>
                                    <!-- All but those of the project template. -->
                                    <exclude>%regex[(?!io/dsfm/ratis/template/).*[.]proto]</exclude>
                                    <exclude>META-INF/DEPENDENCIES</exclude>
                                    <exclude>META-INF/INDEX.LIST</exclude>
                                    <exclude>META-INF/MANIFEST.MF</exclude>
                                    <exclude>META-INF/io.netty.versions.properties</exclude>
                                    <exclude>META-INF/maven/io.netty/netty-transport-native-epoll/**</exclude>
                                    <exclude>META-INF/native-image/**</exclude>
                                    <exclude>META-INF/services/jakarta.*</exclude>
                                    <exclude>META-INF/services/reactor.*</exclude>
                                    <exclude>META-INF/versions/**</exclude>
                                    <exclude>native/libagrona-*</exclude> <!-- for thread affinity, which DSFM does not use -->
                                </excludes>
                            </filter>
                        </filters>
                        <transformers>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                                <manifestEntries>
                                    <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
                                </manifestEntries>
                            </transformer>
                            <!-- Every Ratis jar has a copy. -->
                            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                <resource>dsfm-ratis-version.properties</resource>
                            </transformer>
                            <!-- Keeps the licence and notice of every library that ships one. THIRD-PARTY.txt covers the others. -->
                            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                <resource>META-INF/LICENSE</resource>
                            </transformer>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                <resource>META-INF/LICENSE.txt</resource>
                            </transformer>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                <resource>META-INF/NOTICE</resource>
                            </transformer>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                <resource>META-INF/NOTICE.txt</resource>
                            </transformer>
                        </transformers>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <!-- No published POM has a parent. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-deploy-plugin</artifactId>
                <inherited>false</inherited>
                <configuration>
                    <skip>true</skip>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
