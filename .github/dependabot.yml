version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    # Held back on purpose; pom.xml gives the reasons.
    ignore:
      - dependency-name: io.grpc:protoc-gen-grpc-java
      # gRPC is updated through grpc-bom; these are named only with the oldest supported version.
      - dependency-name: io.grpc:grpc-api
      - dependency-name: io.grpc:grpc-context
      - dependency-name: io.grpc:grpc-core
      - dependency-name: io.grpc:grpc-inprocess
      - dependency-name: io.grpc:grpc-netty-shaded
      - dependency-name: io.grpc:grpc-protobuf*
      - dependency-name: io.grpc:grpc-services
      - dependency-name: io.grpc:grpc-stub
      - dependency-name: io.grpc:grpc-util
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major]
      - dependency-name: com.google.api.grpc:*
      - dependency-name: org.junit*
        update-types: [version-update:semver-major]
      - dependency-name: net.jqwik:*
        versions: ['[1.10,)']
      - dependency-name: com.google.googlejavaformat:*
      - dependency-name: org.gaul:s3proxy
      - dependency-name: org.springframework.boot:*
        update-types: [version-update:semver-major]
  - package-ecosystem: gomod
    directory: /tools/bench/src/test/go
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
