# Three members on one machine, after `mvn -q -DskipTests package`:
#   (umask 077; openssl rand -hex 32 > secret)
#   JOIN_SECRET=$(cat secret) docker compose -f tools/deploy/docker-compose.yml up
#   balsactl --secret-file secret --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 endpoint status -w table
name: balsa

x-member: &member
  image: balsa:0.4.0
  build: {context: ../.., dockerfile: tools/deploy/Dockerfile}
  restart: unless-stopped
  # On SIGTERM, a member transfers leadership and completes pending requests.
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-variables: &variables
  ETCD_DATA_DIR: /var/lib/balsa
  # Members and clients need the secret, also inside a container.
  ETCD_BALSA_JOIN_SECRET: ${JOIN_SECRET:?set it to the output of openssl rand -hex 32}
  ETCD_LISTEN_CLIENT_URLS: https://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  # The members manage their membership: one whose volume is deleted joins anew, and further ones need no change here.
  ETCD_BALSA_JOIN: m1,m2,m3
  ETCD_INITIAL_CLUSTER_TOKEN: balsa-compose
  ETCD_AUTO_COMPACTION_MODE: periodic
  ETCD_AUTO_COMPACTION_RETENTION: 48h
  ETCD_QUOTA_BACKEND_BYTES: "8589934592"
  # Backups with point-in-time recovery; restore with: balsautl snapshot restore --backup-dir /backups
  # If only this volume is left, the members wait, unless you add ETCD_BALSA_BACKUP_RESTORE: "true".
  ETCD_BALSA_BACKUP_DIR: /backups

services:
  m1:
    <<: *member
    command: [balsa]
    environment:
      <<: *variables
      ETCD_NAME: m1
      ETCD_ADVERTISE_CLIENT_URLS: https://m1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m1:2380
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["m1:/var/lib/balsa", "backups:/backups"]
  m2:
    <<: *member
    command: [balsa]
    environment:
      <<: *variables
      ETCD_NAME: m2
      ETCD_ADVERTISE_CLIENT_URLS: https://m2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["m2:/var/lib/balsa", "backups:/backups"]
  m3:
    <<: *member
    command: [balsa]
    environment:
      <<: *variables
      ETCD_NAME: m3
      ETCD_ADVERTISE_CLIENT_URLS: https://m3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["m3:/var/lib/balsa", "backups:/backups"]

volumes:
  m1: {}
  m2: {}
  m3: {}
  backups: {}
