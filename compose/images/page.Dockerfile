# The page with Caddy. Context: the repository.
#
# Offline, without the two images below: build the page (tools/build page), then use
#   --build-arg PAGE_DIST=dashboard/dist --build-arg NODE_IMAGE=debian:bookworm-slim --build-arg CADDY_IMAGE=<one with caddy>
ARG NODE_IMAGE=node:26-bookworm-slim
ARG CADDY_IMAGE=caddy:2.11

FROM ${NODE_IMAGE} AS page
WORKDIR /src
# A folder with the built page, to skip the build.
ARG PAGE_DIST=
COPY . .
RUN if [ -n "$PAGE_DIST" ]; then cp -r "$PAGE_DIST" /page; \
    else cd dashboard && npm ci --omit=dev --no-audit --no-fund --loglevel=error && npm run --silent build && cp -r dist /page; fi

FROM ${CADDY_IMAGE}
ARG VERSION
LABEL org.opencontainers.image.title=faultline-page org.opencontainers.image.version=$VERSION
COPY --from=page /page /srv/page
COPY docs/runbooks /srv/runbooks
COPY LICENSE /usr/share/faultline/licences/
COPY Caddyfile /etc/caddy/Caddyfile
