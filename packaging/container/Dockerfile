# The Debian in which tools/container builds and runs a checkout. Each stage has the packages of one make target.
ARG BASE_IMAGE=debian:bookworm-slim
# With its registry, because Podman has no alias for this name.
FROM docker.io/mambaorg/micromamba:2.9.0 AS micromamba

FROM $BASE_IMAGE AS demo
COPY --from=micromamba /usr/bin/micromamba /etc/ssl/certs/ca-certificates.crt /opt/micromamba/
COPY own_cas /opt/micromamba/
COPY toolchain /usr/local/bin/
RUN cd /opt/micromamba && cat own_cas >>ca-certificates.crt && PATH=$PWD:$PATH MAMBA_SSL_VERIFY=$PWD/ca-certificates.crt toolchain install
COPY install_deps enter /usr/local/bin/
ENV LANG=C.UTF-8 PIP_CERT=/etc/ssl/certs/ca-certificates.crt NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
ENTRYPOINT ["tini", "-g", "--", "enter"]
RUN install_deps container demo && apt-get clean

FROM demo AS test
RUN install_deps basic && apt-get clean

# A release takes its libraries from this image, so it gets Debian's updates. Its Caddy comes from conda-forge.
FROM demo AS release
ENV PATH=$PATH:/opt/micromamba MAMBA_SSL_VERIFY=/opt/micromamba/ca-certificates.crt SSL_CERT_FILE=/opt/micromamba/ca-certificates.crt
RUN install_deps build run && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y -qq && apt-get clean
