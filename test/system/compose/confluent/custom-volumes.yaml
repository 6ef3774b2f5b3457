# Directories on the host, as root. Confluent's image does not read ZOOKEEPER_DATA_DIR.
services:
  zookeeper:
    image: confluentinc/cp-zookeeper:7.9.0
    user: root
    environment:
      - ZOOKEEPER_CLIENT_PORT=2181
      - ZOOKEEPER_DATA_DIR=/data
      - ZOOKEEPER_4LW_COMMANDS_WHITELIST=*
    volumes:
      - ./volumes/data:/var/lib/zookeeper/data
      - ./volumes/log:/var/lib/zookeeper/log
    healthcheck:
      test: cub zk-ready localhost:2181 30

x-apache:
  config: >-
    dataDir=/var/lib/zookeeper/data dataLogDir=/var/lib/zookeeper/log clientPort=2181
    4lw.commands.whitelist=*
x-clients:
  anonymous: { outcome: writes }
  word: { word: ruok, outcome: answered }
