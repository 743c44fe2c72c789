# docker compose -f docker/compose.yaml --profile embedded|kafka|demo|etcd up
name: muster

services:
  # One manager on a SQLite file. To query it: docker compose -f docker/compose.yaml exec embedded muster status
  embedded:
    profiles: [embedded]
    build: &build
      context: ..
      dockerfile: docker/Dockerfile
    image: muster
    command: [manager]
    environment:
      MUSTER_LOG: sqlite:/var/lib/muster/muster.db
    volumes:
      - data:/var/lib/muster
    restart: unless-stopped

  # The profile kafka: a broker, two managers, three small servers, a client, and the console at http://localhost:6878.
  topics: &on-kafka
    profiles: [kafka]
    build: *build
    command: [topics, create]
    environment:
      MUSTER_LOG: kafka://kafka:9092/muster
    depends_on:
      kafka:
        condition: service_healthy

  manager:
    <<: *on-kafka
    command: [manager]
    depends_on: &after-topics
      topics:
        condition: service_completed_successfully
    deploy:
      replicas: 2
    restart: unless-stopped

  policy:
    <<: *on-kafka
    command: [configure, --cluster, web, --membership, events, --removal-delay, 1m, --timeout, 2m]
    depends_on:
      manager:
        condition: service_started

  console:
    <<: *on-kafka
    # Only this machine and the other containers can reach the port.
    command: [serve, --listen, "0.0.0.0:6878", --allow-anonymous]
    depends_on: *after-topics
    ports:
      - "127.0.0.1:6878:6878"
    restart: unless-stopped

  # Put your own program and its copy command in the place of `muster demo server` and `muster demo copy`.
  n1: &node
    <<: *on-kafka
    depends_on: &after-policy
      policy:
        condition: service_completed_successfully
    restart: on-failure
    command: [run, --cluster, web, --node, n1, --address, "n1:8080", --data, ., --copy, muster demo copy, --, muster, demo, server, "n1:8080", .]
    volumes:
      - n1:/var/lib/muster

  n2:
    <<: *node
    command: [run, --cluster, web, --node, n2, --address, "n2:8080", --data, ., --copy, muster demo copy, --, muster, demo, server, "n2:8080", .]
    volumes:
      - n2:/var/lib/muster

  n3:
    <<: *node
    command: [run, --cluster, web, --node, n3, --address, "n3:8080", --data, ., --copy, muster demo copy, --, muster, demo, server, "n3:8080", .]
    volumes:
      - n3:/var/lib/muster

  # It starts only if you name it.
  n4:
    <<: *node
    profiles: [fourth]
    command: [run, --cluster, web, --node, n4, --address, "n4:8080", --data, ., --copy, muster demo copy, --, muster, demo, server, "n4:8080", .]
    volumes:
      - n4:/var/lib/muster

  follow:
    <<: *on-kafka
    command: [follow, --cluster, web, --each, "{node} {address}", --to, ready.txt]
    depends_on: *after-policy
    volumes:
      - ready:/var/lib/muster
    restart: unless-stopped

  client:
    <<: *on-kafka
    command: [demo, client, ready.txt]
    depends_on:
      follow:
        condition: service_started
    volumes:
      - ready:/var/lib/muster

  # Its address is kafka:9092 inside the network and localhost:9094 outside.
  kafka:
    profiles: [kafka]
    image: apache/kafka:4.3.1
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INSIDE://:9092,CONTROLLER://:9093,OUTSIDE://:9094
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:9092,OUTSIDE://localhost:9094
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    ports:
      - "127.0.0.1:9094:9094"
    volumes:
      - kafka:/var/lib/kafka/data
    healthcheck:
      # Kafka's own programs would start a Java process each time.
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/localhost/9092"]
      interval: 5s
      timeout: 5s
      retries: 20

  # The demo `muster dev`: about 10 seconds.
  demo:
    profiles: [demo]
    build: *build
    image: muster
    command: [dev, --folder, /var/lib/muster]

  # The demo `muster demo etcd`: about three minutes.
  etcd:
    profiles: [etcd]
    build:
      context: ..
      dockerfile: docker/Dockerfile
      target: etcd
    image: muster-etcd
    command: [demo, etcd, --folder, /var/lib/muster]

volumes:
  data:
  kafka:
  n1:
  n2:
  n3:
  n4:
  ready:
