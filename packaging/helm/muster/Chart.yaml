apiVersion: v2
name: muster
description: Muster's manager, a gate that lets no pod stop at the cost of a quorum, and optionally etcd
version: 0.47.0
appVersion: 0.47.0
# The webhooks need matchConditions.
kubeVersion: ">=1.30.0-0"
