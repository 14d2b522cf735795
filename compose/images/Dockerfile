# faultline-exporter, faultline-chaosd, its helper, and crdbsim: --target exporter, chaosd, nethold, crdbsim. Context: the repository.
# For the classic builder and BuildKit alike.
ARG BASE=debian:bookworm-slim
# With PREBUILT, this may be BASE.
ARG MICROMAMBA_IMAGE=docker.io/mambaorg/micromamba:2.9.0
FROM ${MICROMAMBA_IMAGE} AS micromamba

FROM ${BASE} AS programs
WORKDIR /src
# A folder of the context with bin/ and packages, made by compose/images/collect on the same Debian; then
# nothing is compiled here.
ARG PREBUILT=
# The patterns may match nothing, as long as one file is copied. The classic builder follows no link in them, such as /bin.
COPY --from=micromamba /etc/passwd /usr/bin/micromamba* /etc/ssl/certs/ca-certificates.cr[t] /opt/micromamba/
COPY tools/toolchain tools/
RUN [ -n "$PREBUILT" ] || PATH=/opt/micromamba:$PATH MAMBA_SSL_VERIFY=/opt/micromamba/ca-certificates.crt tools/toolchain install
COPY tools/install_deps tools/
RUN [ -n "$PREBUILT" ] || tools/install_deps build
COPY . .
RUN [ -n "$PREBUILT" ] || tools/build programs
RUN compose/images/collect "${PREBUILT:-build/release}" /out

# Nothing but the program and its libraries: it runs in the network of a target, with NET_ADMIN and NET_RAW.
FROM scratch AS nethold
ARG VERSION
LABEL org.opencontainers.image.title=faultline-nethold org.opencontainers.image.version=$VERSION
COPY --from=programs /out/nethold/ /
ENTRYPOINT ["/faultline-nethold"]

# The same, and a shell for the health check: 30 MB instead of 100.
FROM scratch AS exporter
ARG VERSION
LABEL org.opencontainers.image.title=faultline-exporter org.opencontainers.image.version=$VERSION
COPY --from=programs /out/exporter/ /
COPY compose/images/http_probe /bin/
USER 10001:10001
ENV FAULTLINE_WEB_LISTEN_ADDRESS=:8095
EXPOSE 8095
HEALTHCHECK --interval=10s --timeout=3s CMD ["http_probe", "8095", "/-/healthy"]
ENTRYPOINT ["faultline-exporter"]

FROM ${BASE} AS runtime
COPY --from=programs /out/packages /tmp/packages
# With upgrades, because Debian's mirrors have the source of current versions only.
RUN apt-get update -qq \
 && apt-get upgrade -y -qq \
 && apt-get install -y -qq --no-install-recommends $(cat /tmp/packages) \
 && rm -rf /var/lib/apt/lists/* /tmp/packages
# A new volume takes owner and mode from here; the programs run as users this file does not know.
RUN install -d -m 1777 /var/lib/faultline /secrets/chaosd /secrets/exporter /secrets/page
COPY --from=programs /out/runtime/ /
# The programs need the libstdc++ in there, which is newer than Debian's.
RUN echo /usr/local/lib >/etc/ld.so.conf.d/0-faultline.conf && ldconfig
COPY compose/images/http_probe /usr/local/bin/

FROM runtime AS chaosd
ARG VERSION
LABEL org.opencontainers.image.title=faultline-chaosd org.opencontainers.image.version=$VERSION
COPY compose/images/make_secrets /usr/local/bin/
COPY --from=programs /out/bin/faultline-chaosd /usr/local/bin/
USER 10001:10001
EXPOSE 8096
HEALTHCHECK --interval=10s --timeout=3s CMD ["http_probe", "8096", "/-/healthy"]
ENTRYPOINT ["faultline-chaosd"]

# Laid out as CockroachDB's own image, so that COCKROACH_IMAGE can name either.
FROM runtime AS crdbsim
ARG VERSION
LABEL org.opencontainers.image.title=faultline-crdbsim org.opencontainers.image.version=$VERSION
COPY --from=programs /out/bin/crdbsim /cockroach/cockroach
# The release line that compose/ runs by default.
ENV PATH=/cockroach:$PATH CRDBSIM_PROFILE=25.4
WORKDIR /cockroach
EXPOSE 26257 8080
ENTRYPOINT ["/cockroach/cockroach"]
