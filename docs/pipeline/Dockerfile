# In the folder of a release:
#   docker build -t etcdscope .
# For Arm, add --build-arg ARCH=arm64.
FROM debian:13-slim
ARG ARCH=x64
ADD etcdscope-linux-${ARCH}.tar.gz /opt/etcdscope/
ENV PATH=/opt/etcdscope:$PATH
USER 65534:65534
ENTRYPOINT ["etcdscope"]
