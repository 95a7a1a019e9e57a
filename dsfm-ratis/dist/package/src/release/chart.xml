<!-- What `helm package` would write, but with the same bytes in every build, and without needing Helm. -->
<assembly>
    <id>chart</id>
    <formats>
        <format>tgz</format>
    </formats>
    <baseDirectory>dsfm</baseDirectory>
    <fileSets>
        <fileSet>
            <directory>${project.basedir}/../../../docker/chart</directory>
            <outputDirectory>/</outputDirectory>
        </fileSet>
    </fileSets>
</assembly>
