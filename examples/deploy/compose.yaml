# A standing cluster on one machine. The secret and the login come from the file .env.
x-member: &member
  build: .
  init: true
  environment:
    TUTTI_COORD: coord:2181/tutti
    TUTTI_SECRET: ${TUTTI_SECRET:?write TUTTI_SECRET=... into .env}
    TUTTI_COORD_SASL: ${TUTTI_COORD_SASL:?write TUTTI_COORD_SASL=user:password into .env}

services:
  coord:
    build: .
    init: true
    environment:
      LOGIN: ${TUTTI_COORD_SASL}
      ZK_JAAS_CONFIG: /tmp/jaas.conf
    command:
      - bash
      - -c
      - |
        umask 077
        echo "Server { DigestLoginModule required user_$${LOGIN%%:*}=\"$${LOGIN#*:}\"; };" > /tmp/jaas.conf
        exec node_modules/.bin/tutti-coord serve --config zoo.cfg
    volumes: [coord:/data]
  master:
    <<: *member
    command: [node_modules/.bin/tutti, master, --listen, "0.0.0.0:7077"]
    depends_on: [coord]
  worker:
    <<: *member
    command: [node_modules/.bin/tutti, worker, --slots, "2"]
    depends_on: [master]
    stop_grace_period: 70s
    deploy: { replicas: 2 }
  report:
    <<: *member
    depends_on: [worker]
    profiles: [report]

volumes:
  coord:
