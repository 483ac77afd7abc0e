# Settings of the service. Every flag that `balsa --help` lists is a key here, without its dashes.
# After a change: systemctl restart balsa

# The member's name and data directory. The service can only write to /var/lib/balsa and /backups. For another directory, run
# `systemctl edit balsa` and add it as ReadWritePaths= under [Service].
# name: m1
data-dir: /var/lib/balsa

# As installed, the server is a cluster of one on the loopback interface. To form a cluster, set these two on every machine; the name
# and the URLs then follow by themselves. Create the secret once, for the service alone, and copy it with that owner and mode:
#   (umask 077; openssl rand -hex 32 > /etc/balsa/secret) && chown balsa /etc/balsa/secret
# balsa-join: 10.0.0.1,10.0.0.2,10.0.0.3
# balsa-join-secret-file: /etc/balsa/secret

# The client URLs. To serve other machines, listen on https://0.0.0.0:2379, advertise an https URL that they can reach, and set
# balsa-join-secret-file or certificates. An http URL serves everyone who can reach it.
# listen-client-urls: http://127.0.0.1:2379
# advertise-client-urls: http://127.0.0.1:2379

# The URLs for other members.
# listen-peer-urls: http://127.0.0.1:2380
# initial-advertise-peer-urls: http://127.0.0.1:2380

# Without balsa-join: all members, read at the first start only:
#   m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380
# Use "existing" instead of "new" for a member that joins a running cluster.
# initial-cluster: m1=http://127.0.0.1:2380
# initial-cluster-state: new
initial-cluster-token: balsa

# TLS, with https:// in the addresses above. peer-transport-security takes the same keys.
# client-transport-security:
#   cert-file: /etc/balsa/server.pem
#   key-file: /etc/balsa/server.key
#   trusted-ca-file: /etc/balsa/ca.pem
#   client-cert-auth: true

# Old revisions are kept for two days, so that `balsactl undo` can go back to yesterday. Writes are refused at 8 GiB of data; with
# thousands of writes per second, use a shorter retention such as 1h.
auto-compaction-mode: periodic
auto-compaction-retention: 48h
quota-backend-bytes: 8589934592

# Backups with point-in-time recovery. To enable them, preferably mount a separate disk at /backups, uncomment the setting, and run:
#   install -d -o balsa -g balsa -m 0700 /backups && systemctl restart balsa
# balsa-backup-dir: /backups

log-level: info
