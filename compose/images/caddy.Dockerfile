# What the page's image of a release is built on. Context: the folder of `tools/bundle roots … caddy`.
# It starts as Caddy's own image does, and has the licence of everything in it.
FROM scratch
COPY caddy/ /
ENV XDG_CONFIG_HOME=/config XDG_DATA_HOME=/data
WORKDIR /srv
CMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile", "--adapter", "caddyfile"]
