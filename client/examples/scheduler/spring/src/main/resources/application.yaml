balsa.embedded:
  join: 127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003
  port: 7001
  directory: data
spring.config.import: "balsa:settings/"
