apiVersion: v2
name: zookeeper
description: A fixture with the objects that Bitnami's chart gives a release named "my"
version: 13.8.8
