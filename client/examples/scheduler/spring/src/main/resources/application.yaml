balsa.embedded:
  join: 127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003
  join-secret-value: ${JOIN_SECRET:}
  port: 7001
  directory: data
spring.config.import: "balsa:settings/"
server:
  address: 127.0.0.1
  port: 0
management.endpoints.web.exposure.include: health, prometheus
