apiVersion: v2
name: faultline
description: Shows live how a CockroachDB cluster fails and heals, and breaks it on purpose if you allow it
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.25.0-0"
keywords: [cockroachdb, monitoring, chaos-engineering]
