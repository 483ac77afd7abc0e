apiVersion: v2
name: balsa
description: A key-value store with etcd's v3 API, as a cluster that manages its own membership.
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, key-value, raft]
