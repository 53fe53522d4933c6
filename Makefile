# Commands for development. All targets that build install missing Debian packages first. `make help` prints this list.
#
#   make run                      release build, started on 127.0.0.1:9093 with examples/alertmanager.yml
#   make dev                      the same with the debug build, which is not optimized and builds sooner; also builds amtool
#   make demo                     a Prometheus, a server and a receiver that are already connected
#   make build                    debug build of everything
#   make programs                 release build of amserver and amtool, in .build-release/release
#   make install                  copy both to /usr/local/bin; takes PREFIX and DESTDIR, and builds nothing
#   make setup                    only install the Debian packages
#
#   make test                     lint, debug build, tests, a few simulations; ends with "N passed, N failed"
#   make test ONLY=AMCore         only the tests of these modules; FILTER=REGEX selects tests by name
#   make test REPEAT=10           build once, run the Swift tests ten times, list each one that ever failed
#   make test-long                make test with the long tests and batches of simulations
#   make test-ui                  lint and test the web interface, in Chromium too; ARGS="-k NAME" selects tests
#   make test-release             install and run the release on Debian 12 and 13 (as root); ARGS=NAME selects tests
#   make conform                  all black-box scenarios, except those on request
#   make conform ARGS=mesh        one part of them; ARGS="-k NAME" selects scenarios by name
#   make conform ARGS="stories --seed 7 --count 1"      one random story against AMServer and Alertmanager
#   make list-tests               all Python tests; ARGS="-m weekly" selects by marker
#   make sim SEED=7 HOURS=4       one simulated cluster (COUNT=100: that many seeds from SEED on)
#   make mutants ARGS=--diff=HEAD      break each changed line of the engine: does a test notice? (ARGS=--help)
#   make wear SCALE=30            accelerated aging of a cluster: does anything grow with its events?
#   make soak MINUTES=10          notify 10,000 groups while one receiver hangs and one fails
#   make fuzz TARGET=matcher SECONDS=60      fuzz one decoder (make fuzz: the list)
#
#   make bench                    measure one server next to Alertmanager
#   make bench ARGS=--previous    also next to the previous release; marks the rows that are worse
#   make bench-mesh               measure clusters of three nodes next to Alertmanager's
#   make bench-ui                 measure the web interface in Chromium
#
#   make format                   format the Swift sources
#   make lint                     lint Swift, Python and the shell scripts
#   make lint-workflows           lint the GitHub workflows
#   make docs                     write the generated parts of the manual
#   make release                  archive, Debian package and images in dist/
#   make release-check            what a release needs beyond .ci/run (as root); ARGS=mesh selects steps

SHELL := /bin/bash
.DEFAULT_GOAL := build
.PHONY: build programs install test test-long test-ui test-release sim mutants run dev fuzz bench bench-ui bench-mesh conform wear soak demo format lint lint-workflows list-tests help docs release release-check setup

SERVER := .build-release/release/amserver

SEED ?= 1
HOURS ?= 4
COUNT ?= 1
TARGET ?=
SECONDS_ := $(if $(filter command line environment,$(origin SECONDS)),$(SECONDS),60)
LISTEN ?= 127.0.0.1:9093
MINUTES ?= 10
SCALE ?= 30
ARGS ?=

EXAMPLE_FLAGS = --config.file=examples/alertmanager.yml --storage.path=data/ --web.listen-address=$(LISTEN) \
    $(if $(filter --cluster.% --no-cluster.%,$(ARGS)),,--cluster.listen-address=) $(ARGS)
# A listen address without a host, or with an unspecified one, is none that a browser can open.
BROWSER_ADDRESS = $(patsubst :%,localhost:%,$(patsubst 0.0.0.0:%,:%,$(patsubst [::]:%,:%,$(LISTEN))))
LOOPBACK_HINT = $(if $(filter 127.%,$(LISTEN)),Only this machine can connect. To let others in$(COMMA) run: make $@ LISTEN=:9093\n)
WELCOME = printf '\nOpen http://%s/ in a browser.\n$(LOOPBACK_HINT)The tutorial is %s\n\n' '$(BROWSER_ADDRESS)' docs/guides/getting-started.md

# The scenarios test the release build, unless AMSERVER and AMTOOL name other programs.
PROGRAMS := $(if $(and $(AMSERVER),$(AMTOOL)),,programs)
# They mostly wait, so there are more workers than cores.
SCENARIOS := scripts/pytest.sh Tests/scenarios --numprocesses=4
COMMA := ,

help:
	@sed -n '3,/^$$/s/^# *//p' Makefile

setup:
	@scripts/setup.sh

build: setup
	scripts/swift.sh debug build

test:
	@scripts/test.sh

test-long:
	@AM_LONG_TESTS=1 scripts/test.sh

test-ui: setup
	@[ -n "$(AMSERVER)" ] || scripts/swift.sh debug build --product amserver
	@scripts/ui.sh test $(ARGS)

bench-ui: $(if $(AMSERVER),,$(SERVER))
	@AMSERVER=$(or $(AMSERVER),$(SERVER)) scripts/ui.sh bench $(ARGS)

sim: setup
	@scripts/swift.sh release build --product amsim
	@.build-release/release/amsim $(SEED) $(HOURS) $(COUNT)

mutants: setup
	@python3 scripts/mutants/main.py $(ARGS)

run:
	@[ -x $(SERVER) ] || echo "The first build takes about 10 minutes on two fast EPYC cores." \
	    "Its last steps take most of that time, so the counter stays near 99 %."
	@$(MAKE) --no-print-directory $(SERVER)
	@mkdir -p data
	@$(WELCOME)
	$(SERVER) $(EXAMPLE_FLAGS)

dev: setup
	scripts/swift.sh debug build --product amserver
	scripts/swift.sh debug build --product amtool
	@mkdir -p data
	@$(WELCOME)
	.build-debug/debug/amserver $(EXAMPLE_FLAGS)

# Always run: swift build knows what has changed.
.PHONY: $(SERVER)
$(SERVER): setup
	scripts/swift.sh release build --product amserver

programs: $(SERVER)
	scripts/swift.sh release build --product amtool

install:
	@scripts/install.sh

demo: $(SERVER)
	@AMSERVER=$(SERVER) Tests/Conformance/demo.sh $(ARGS)

fuzz: setup
	@scripts/fuzz.sh "$(TARGET)" "$(SECONDS_)"

bench: setup
	@Tests/Bench/run.sh $(ARGS)

bench-mesh: $(SERVER)
	@scripts/bench-mesh.sh $(SERVER) $(ARGS)

conform: $(PROGRAMS)
	@$(SCENARIOS) --parts $(ARGS)

list-tests:
	@scripts/pytest.sh --collect-only --quiet $(ARGS)

wear: $(if $(AMSERVER),,$(SERVER))
	@$(SCENARIOS) -n0 --parts wear --scale $(SCALE) --only="$(subst $() ,$(COMMA),$(strip $(ARGS)))"

soak: $(if $(AMSERVER),,$(SERVER))
	@$(SCENARIOS) -n0 --capture=no --parts soak --minutes $(MINUTES) --soak-options="$(ARGS)"

format:
	scripts/swift-format.sh format --in-place

lint:
	@scripts/lint.sh

lint-workflows:
	@scripts/lint-workflows.sh

docs: setup
	@scripts/docs.sh

release:
	@scripts/release.sh

release-check:
	@scripts/release-check.sh $(ARGS)

test-release:
	@Tests/Release/run.sh $(ARGS)
