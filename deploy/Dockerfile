# From the top of the repository, or of an unpacked archive for Linux (docs/guides/deploy.md):
#   docker build -f deploy/Dockerfile -t apexkv .
#   docker run -p 127.0.0.1:7001:7001 --stop-timeout 15 -v apexkv:/data apexkv --id 1 --port 7001 --allow-plain-text

# Debian or Ubuntu with a JDK 25.
ARG BUILD_IMAGE=docker.io/library/eclipse-temurin:25-jdk

FROM ${BUILD_IMAGE} AS build
RUN apt-get update && apt-get install -y --no-install-recommends busybox curl unzip
WORKDIR /src
COPY . .
RUN if [ -f pom.xml ]; then ./apex dist --output /apexkv.tar.gz; \
    else tar czf /apexkv.tar.gz ./apex ./bin ./lib ./runtime ./LICENSE ./THIRD-PARTY-NOTICES.txt; fi
RUN sh deploy/image-root.sh /apexkv.tar.gz /image && mkdir /empty

FROM scratch
COPY --from=build /image /
COPY --from=build --chown=10001:10001 /empty /data
# Mount points for compose.yaml. A new volume takes its owner from the image.
COPY --from=build --chown=10001:10001 /empty /export/node
COPY --from=build --chown=10001:10001 /empty /export/prometheus
# HTTP has a fixed port, so that the health check finds it with any --port.
ENV PATH=/opt/apexkv/bin:/usr/bin \
    HOME=/data \
    APEX_NODE_BOOTSTRAP=true \
    APEX_NODE_BIND=0.0.0.0 \
    APEX_NODE_HTTP=9001 \
    APEX_NODE_DATA_DIR=/data/node
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 7001 8001/udp 9001
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s \
    CMD wget -q -Y off -O /dev/null "http://127.0.0.1:$APEX_NODE_HTTP/health/ready"
ENTRYPOINT ["apex", "node"]
