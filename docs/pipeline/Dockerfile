# From the root of a checkout:
#   npm run package:command-line
#   docker build -f docs/pipeline/Dockerfile -t etcdscope dist/command-line
FROM node:22-slim
COPY . /opt/etcdscope
RUN ln -s /opt/etcdscope/bin/etcdscope.mjs /usr/local/bin/etcdscope
USER node
ENTRYPOINT ["etcdscope"]
