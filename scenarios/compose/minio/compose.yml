# Four MinIO servers with four drives each. With the default parity of 4, a read or a write needs 12 of the 16 drives.
name: minio
x-server: &server
  image: local-minio
  command: [minio, server, "http://minio{1...4}/data/drive{1...4}"]
  environment: {MINIO_BROWSER: "off", MINIO_UPDATE: "off"}
  volumes: [/data]
  healthcheck:
    test: [CMD, wget, -qO-, "http://127.0.0.1:9000/minio/health/cluster"]
    interval: 1s
    start_period: 60s
services:
  minio1: *server
  minio2: *server
  minio3: *server
  minio4: *server
  # Creates an unversioned bucket that accepts unsigned requests.
  bucket:
    image: local-minio
    depends_on:
      minio1: {condition: service_healthy}
      minio2: {condition: service_healthy}
      minio3: {condition: service_healthy}
      minio4: {condition: service_healthy}
    environment:
      POLICY: >-
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
        "Action": ["s3:GetObject", "s3:PutObject"], "Resource": "arn:aws:s3:::objects/*"}]}
    command:
      - sh
      - -ec
      - |
        put() {
            curl -fsS -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u minioadmin:minioadmin \
                -H "x-amz-content-sha256: $$(printf %s "$$2" | sha256sum | cut -c1-64)" -d "$$2" "http://minio1:9000/$$1"
        }
        put objects ''
        put 'objects?policy=' "$$POLICY"
