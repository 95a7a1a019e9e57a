# Adds your application to the DSFM image. Run in your project, after `mvn package`:
#   docker build -f DSFM/docker/application.Dockerfile --build-arg JAR=target/ledger.jar -t ledger .
ARG DSFM_IMAGE=dsfm
FROM ${DSFM_IMAGE}
ARG JAR=target/application.jar
COPY --chown=10001:10001 ${JAR} /opt/application/application.jar
ENV DSFM_CLASSPATH=/opt/application/application.jar
