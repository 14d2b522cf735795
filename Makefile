# The front door. Each line is one command; what it does is in tools/.

demo:        ; @exec tools/container --for demo 'tools/build --install demo page && exec tools/demo'
helper:      ; @tools/build helper && build/demo/bin/faultline helper-image
build:       ; @tools/install_deps build && tools/build programs page
install:     ; @tools/install
check:       ; @tools/test --only rules unit changed-page
test:        ; @exec tools/container --for test 'exec tools/test quick$(WITH_TIER:%=,%)'
test-all:    ; @tools/install_deps demo build test && FAULTLINE_WERROR=ON tools/test quick,submission release
lint:        ; @tools/install_deps build test && tools/lint
bench:       ; @tools/bench
fuzz:        ; @tools/install_deps build test && tools/fuzz
fuzz-api:    ; @tools/install_deps build test && tools/build programs && tools/testing/fuzz_api
integration: ; @$(RELEASE) tools/test --only release-build journeys integration docker
kubernetes:  ; @tools/kubernetes check && tools/install_deps build && tools/build programs page && exec setpriv --pdeathsig TERM tools/kubernetes test
matrix:      ; @tools/matrix
e2e:         ; @$(RELEASE) tools/test --only release-build e2e
pictures:    ; @tools/install_deps build test && tools/build programs page e2e && node tests/e2e/pictures.mjs
states:      ; @tools/install_deps build test && tools/build programs && FAULTLINE_STATES=all tools/python -m pytest -q -p no:cacheprovider tests/states
tsan:        ; @tools/test --only tsan
podman:      ; @tools/test --only podman
rehearsal:   ; @tools/testing/rehearse 25.4 && tools/testing/rehearse 22.2 compose
soak:        ; @tools/testing/soak
release:     ; @tools/container --for release 'exec tools/release' && exec tools/engine/debian_13 packages
debian-13:   ; @tools/engine/debian_13 demo
current-linux: ; @tests/guest/run
installations: ; @tools/install_deps build test && tools/build programs page && tools/python -m pytest -q -p no:cacheprovider -m installation tests/integration
first-start: ; @bench/first_start
clean:       ; @tools/container --stop; [ ! -d build/demo ] || tools/demo stop; [ ! -d build/kubernetes ] || tools/kubernetes down; rm -rf build .demo dashboard/dist
help:        ; @cat tools/make_help.txt

RELEASE = FAULTLINE_BUILD="$${FAULTLINE_BUILD:-$(CURDIR)/build/release}"

.PHONY: demo helper build install check test test-all lint bench fuzz fuzz-api rehearsal soak podman tsan states integration kubernetes matrix e2e pictures first-start release debian-13 current-linux installations clean help
