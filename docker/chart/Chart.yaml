apiVersion: v2
name: dsfm
description: A DSFM group, which replicates a state machine with Raft
type: application
version: 1.3.0
appVersion: 1.3.0
