apiVersion: v2
name: odradek
description: Three nodes of Odradek, a Kafka-compatible broker
version: 0.1.0
kubeVersion: ">=1.28.0-0" # for the label with the index of a pod
