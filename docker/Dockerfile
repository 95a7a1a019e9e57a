# Builds an image of DSFM and the sample matching engine. Run from the root of the unpacked archive, or of a clone:
#   docker build -f docker/Dockerfile -t dsfm .
ARG BUILD_IMAGE=maven:3.10-eclipse-temurin-25
ARG RUNTIME_IMAGE=eclipse-temurin:25-jre

FROM ${BUILD_IMAGE} AS build
WORKDIR /build
COPY . .
# The archive contains everything except Java, and a clone builds it first. Modes are set here, because those of the
# copied files depend on the umask.
RUN --mount=type=cache,target=/root/.m2 \
    mkdir /dsfm \
    && if [ -d lib ]; then \
        tar c --ignore-failed-read --mode=a+rX bin lib docs LICENSE THIRD-PARTY.txt | tar x -C /dsfm; \
    else \
        mvn -q -B -ntp -Dquick -Drocksdb.classifier=linux64 -pl dsfm-ratis/dist/package -am package \
        && tar xzf dsfm-ratis/dist/package/target/dsfm-*.tar.gz --strip-components=1 --exclude='dsfm-*/embed' -C /dsfm; \
    fi \
    && install -m 755 docker/health /dsfm-health

FROM ${RUNTIME_IMAGE}
# A fixed UID and GID, so that volumes and security policies can refer to them.
RUN groupadd --gid 10001 dsfm \
    && useradd --uid 10001 --gid dsfm --create-home --home-dir /home/dsfm --shell /usr/sbin/nologin dsfm \
    && install -d -o dsfm -g dsfm /var/lib/dsfm \
    && ln -s /opt/dsfm/bin/dsfm /usr/local/bin/dsfm
COPY --from=build /dsfm /opt/dsfm
COPY --from=build /dsfm-health /usr/local/bin/dsfm-health
# Creates the CDS archive or AOT cache, which speeds up startup. Nodes also run without it.
RUN DSFM_CACHE=/opt/dsfm/cache dsfm prepare || true
USER 10001:10001
# Caches and crash logs go here, because a new node refuses a data directory that holds other files.
ENV HOME=/home/dsfm
WORKDIR /home/dsfm
VOLUME /var/lib/dsfm
# Raft, clients, HTTP (live page, health checks and metrics), and the API port if it is configured
EXPOSE 7000 8000 9000 6100
# The launcher execs the JVM, so the JVM receives signals directly.
ENTRYPOINT ["dsfm"]
CMD ["node", "--config", "/etc/dsfm/node.yaml"]
# Restoring a large state can take minutes. The start period ends with the first successful check.
HEALTHCHECK --interval=5s --timeout=5s --start-period=10m --retries=3 CMD ["dsfm-health"]
