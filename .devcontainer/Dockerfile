# Debian, because the tests take etcd, sshd and kubectl from its archive.
FROM node:20-bookworm

RUN apt-get update \
  && apt-get install -y --no-install-recommends chromium-headless-shell fonts-dejavu-core imagemagick \
  && rm -rf /var/lib/apt/lists/*

# `npm run test:all` builds newer releases of etcd and kine with Go, and fetches Kubernetes with micromamba.
COPY --from=golang:1.26-bookworm /usr/local/go /usr/local/go
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/micromamba
ENV PATH=/usr/local/go/bin:$PATH
