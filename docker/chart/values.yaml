# The release's name is the name of the StatefulSet and the Service. Its pods, NAME-0, NAME-1 and so on, are the nodes.

# An image built from docker/Dockerfile, or from docker/application.Dockerfile with your own application.
image: dsfm
# Default: Kubernetes decides by the tag.
imagePullPolicy: ''
imagePullSecrets: []

# The number of nodes. To change it later, follow "Scale up" or "Scale down" in docs/operating/deployment.md.
replicas: 3
# Pods that are being added to a running group, such as [dsfm-3].
join: []
# Leadership returns to the healthy pod with the highest priority, from 0 (the default) to 100, as in {dsfm-1: 1}.
leaderPriorities: {}
# Whether `helm install` starts a Job that founds the group if all nodes are empty. The nodes themselves never do.
bootstrap: true
# New pods mount their volumes, but run no node, so that you can run `dsfm restore`, `recover` or `force-recovery` in them.
# They also get the archive's secret, serviceAccount and volumeClaim.
maintenance: false

# Keys of the node configuration (docs/reference/configuration.md). The chart sets node, data-directory, bootstrap,
# listen, members, tls and api.address.
config:
  group: sample
  application: matching-engine
  variants: [tree, ladder]
  # For `dsfm deploy`, which also needs tls.secret and tls.clientCertificates: required.
  # deploy: on
  # permissions: [{name: ci.example.org, may: [deploy]}]

# For a service with shards, which has one release per shard: the shard map, which must include config.group. A map's file is also
# a values file, so pass it to each release with `--values shards.yaml`. Pods have it as /etc/dsfm/shards.yaml.
shards: []

# Appended to the host names, such as dsfm-0.dsfm. For clients in other namespaces, use .NAMESPACE
hostSuffix: ''
# For clients outside the cluster: the host:port at which you expose each node's client port, in the order of the pods.
externalAddresses: []

api:
  # Serves gRPC and JSON at port 6100, behind the load-balanced Service NAME-api. Its limits go under config.api.
  enabled: false
  # ClusterIP, NodePort or LoadBalancer
  serviceType: ClusterIP

tls:
  # Enables TLS. The name of a Secret with the keys ca.pem, and POD.pem and POD.key for each pod.
  secret: ''
  # Use the Secrets SECRET-0, SECRET-1 and so on instead, each with tls.crt, tls.key and ca.crt, as from cert-manager.
  secretPerNode: false
  # none or required
  clientCertificates: none

# The issuer's public keys, as a JWKS or PEM, for `config.tokens.keys: /etc/dsfm-latest/token-keys`. Running nodes reload them.
tokenKeys: ''

archive:
  # Enables the continuous archive (docs/operating/archive.md): s3://BUCKET/PREFIX, or /archive/NAME with volumeClaim.
  location: ''
  # A Secret with the AWS_ environment variables, or a service account that has a role.
  secret: ''
  serviceAccount: ''
  # A claim to mount at /archive. With several replicas or with maintenance, it must be ReadWriteMany.
  volumeClaim: ''
  replicas: 2
  # Additional arguments of `dsfm archive`, such as [--retain, 30d].
  options: []
  # Replaces the default limit of 768Mi, which leaves no room for --test-every.
  resources: {}

javaOptions: -Xmx512m
# Additional arguments of `dsfm node`.
nodeOptions: []
# Additional environment variables, as in a container's `env`.
env: []

resources:
  requests: {cpu: '1', memory: 1536Mi}
  limits: {memory: 1536Mi}
# Each node's volume, for its data directory and the disk engine's tables. Kubernetes does not let you change these after
# the installation.
storage:
  size: 10Gi
  # Default: the cluster's default class.
  className: ''

# How long a node may take to start. Restoring a large state can take minutes.
startupSeconds: 600
# How long a deleted pod waits until the other nodes can do without it. It then stops regardless.
stopWaitSeconds: 60
# The time left for the node's shutdown after that. Keep it above timeouts.shutdown plus 5 seconds.
shutdownSeconds: 30

rollout:
  # An image with bash and kubectl. If set, `helm upgrade` and `helm rollback` run the rollout script in a Job.
  image: ''
  # How long the script waits for each pod.
  timeoutSeconds: 600

# One node per machine, so that a machine failure does not lose quorum. Disable this only for a test cluster.
onePerMachine: true
# Spreads the pods evenly over zones: preferred, required or none. With required, a pod stays pending rather than join a
# fuller zone, and every machine needs a zone label. Your own topologySpreadConstraints for zones replace this.
zoneSpread: preferred
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ''
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
