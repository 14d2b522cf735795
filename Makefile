# The front door. Each line is one command; what it does is in tools/. `make help` prints the lines that begin with ##.

## make demo           start a simulated cluster and the web UI
demo:          ; @exec tools/container --for demo 'tools/build page --install demo && exec tools/demo'
## make helper         build the image that injects faults into containers
helper:        ; @tools/build helper && build/demo/bin/faultline helper-image
## make build          build the programs and the web UI
build:         ; @tools/install_deps build && tools/build programs page
## make install        install the programs and the web UI
install:       ; @tools/install
##
## make check          run the linters and the unit tests of the parts with uncommitted changes
check:         ; @tools/test --only rules unit changed-page
## make test           run all unit tests and one journey in a browser
test:          ; @exec tools/container --for test 'exec tools/test quick$(WITH_TIER:%=,%)'
## make lint           run the linters and the type checkers
lint:          ; @tools/install_deps build test && tools/lint
## make kubernetes     run the tests with real pods (needs root)
kubernetes:    ; @tools/kubernetes check && tools/install_deps build && tools/build programs page && exec setpriv --pdeathsig TERM tools/kubernetes test
## make soak           run the long tests, with new seeds
soak:          ; @tools/testing/soak
## make bench          run the benchmarks
bench:         ; @tools/install_deps build test docker && tools/build bench page e2e && exec bench/run
##
## make test-all       run everything that a release must pass, or continue an interrupted run
test-all:      ; @tools/install_deps demo build test && FAULTLINE_WERROR=ON tools/test --continue quick,submission release
## make rehearsal      rehearse the tests for real servers with the simulator
rehearsal:     ; @tools/testing/rehearse 25.4 && tools/testing/rehearse 22.2 compose
## make current-linux  run the tests in a virtual machine with a current kernel
current-linux: ; @tests/guest/run
## make release        build the archive, the images and the packages
release:       ; @tools/container --for release 'exec tools/release' && exec tools/engine/debian_13 packages
##
## make clean          stop the demo, and remove everything that was built
clean:         ; @tools/container --stop; [ ! -x build/demo/bin/faultline ] || tools/demo stop; [ ! -d build/kubernetes ] || tools/kubernetes down; rm -rf build .demo dashboard/dist
##
## `tools/test --list` names the other tests, and `tools/test --only NAME` runs one of them.
help:          ; @sed -n 's/^## \{0,1\}//p' Makefile

.PHONY: demo helper build install check test lint kubernetes soak bench test-all rehearsal current-linux release clean help
