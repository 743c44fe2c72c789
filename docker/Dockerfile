# An image with the program, for managers, commands and the demo `muster dev`.
#
#   docker build -f docker/Dockerfile -t muster .
FROM swift:6.3-bookworm AS build
WORKDIR /src
COPY scripts/setup scripts/librdkafka scripts/
RUN scripts/setup --for package && scripts/setup --for librdkafka
COPY Package.swift CHANGELOG.md ./
COPY Sources Sources
COPY Tests Tests
COPY Benchmarks Benchmarks
COPY examples examples
COPY packaging packaging
COPY docs docs
RUN packaging/deb --output /package

FROM debian:bookworm-slim AS muster
# The user is created first, because the volumes belong to this user id. The package does not change an existing user.
# Its home is empty, because `muster run --data` would take any file there for data.
RUN --mount=type=bind,from=build,source=/package,target=/package \
    useradd --system --uid 10001 --create-home --skel /dev/null --home-dir /var/lib/muster muster \
    && apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates systemd-standalone-sysusers /package/muster_*.deb \
    && rm -rf /var/lib/apt/lists/*
USER 10001
WORKDIR /var/lib/muster
VOLUME /var/lib/muster
ENTRYPOINT ["muster"]
CMD ["manager"]

# The same image with Erlang, for the agent beside a broker of RabbitMQ.
FROM muster AS rabbitmq
USER root
RUN apt-get update \
    && apt-get install -y --no-install-recommends erlang-base erlang-ssl \
    && rm -rf /var/lib/apt/lists/*
USER 10001
CMD ["agent"]

# The same image with etcd, for the Helm chart and the demo `muster demo etcd`.
FROM muster AS etcd
USER root
RUN apt-get update \
    && apt-get install -y --no-install-recommends etcd-server etcd-client \
    && rm -rf /var/lib/apt/lists/*
USER 10001
CMD ["demo", "etcd"]

# The default target.
FROM muster
