# Odradek with the layout of the image apache/kafka. `make image` builds it; see docs/operate/deploy.md.

# The newest patch release of Go. Releases are built with it, too, and `make vuln` checks it.
FROM docker.io/library/golang:1.27.3-alpine AS build
WORKDIR /src
COPY . .
ARG VERSION
RUN CGO_ENABLED=0 go build -trimpath -o /odradek \
    -ldflags "-s -X odradek/cmd/odradek/internal/version.release=$VERSION" ./cmd/odradek

# The tests in deploy carry out this stage without a container runtime.
FROM docker.io/library/busybox:1.37-musl
LABEL org.opencontainers.image.title="Odradek" \
      org.opencontainers.image.description="A Kafka-compatible broker"
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /odradek /usr/bin/
COPY LICENSE NOTICE /opt/kafka/
COPY deploy/image/root/ /
COPY deploy/image/install.sh /tmp/
RUN sh /tmp/install.sh && rm /tmp/install.sh
ENV PATH=/opt/kafka/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER 1000:1000
EXPOSE 9092 9404
VOLUME ["/etc/kafka/secrets", "/mnt/shared/config", "/var/lib/kafka/data"]
CMD ["/etc/kafka/docker/run"]
