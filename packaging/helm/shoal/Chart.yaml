apiVersion: v2
name: shoal
description: Shares container images, models and releases between the nodes of a cluster
type: application
# This is also the default tag of the images.
version: 0.7.0
kubeVersion: ">=1.26.0-0"
