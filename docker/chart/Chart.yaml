apiVersion: v2
name: dsfm
description: A DSFM group, which replicates a state machine with Raft
type: application
version: 0.1.0
