# These DNS names assume the namespace "default" and the cluster domain "cluster.local". Replace
# both with yours, and set your issuer.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk-tls
  labels:
    app: zk
spec:
  secretName: zk-tls
  commonName: zk
  dnsNames:
  - '*.zk-hs.default.svc.cluster.local'
  - zk-cs
  - zk-cs.default
  - zk-cs.default.svc
  - zk-cs.default.svc.cluster.local
  usages:
  - server auth
  - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
  additionalOutputFormats:
  - type: CombinedPEM
  issuerRef:
    kind: Issuer
    name: zk-issuer
