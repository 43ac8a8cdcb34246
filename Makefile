# Fengsui. `make` lists the targets.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

# The version and the commit of this source tree: see deploy/release.
BUILD := $(shell deploy/release/describe)
VERSION ?= $(word 1,$(BUILD))
COMMIT := $(word 2,$(BUILD))
TOOLS := $(CURDIR)/.cache/tools
export PATH := $(TOOLS):$(PATH)
include deploy/compiler.mk

# Exact versions, outside the product's go.mod: a linter must not choose our dependencies.
GOLANGCI_VERSION := v2.16.0
GOFUMPT_VERSION := v0.12.0
GOVULNCHECK_VERSION := v1.11.0
PROTOC_GEN_GO_VERSION := v1.36.12
# Tests without the race detector, compiled as the program is: they find its packages in the cache.
AS_SHIPPED := CGO_ENABLED=0 go test -trimpath -vet=off
GO_RUN := CGO_ENABLED=0 go run -trimpath
# Tools and libraries that the system tests use. None of them is a service: servers are unpacked, by deploy/unpack.
DEBIAN := chromium tcpdump tshark tcpreplay nmap rpm gpg gpg-agent nftables smbclient iproute2 procps file python3 poppler-utils clamav-testfiles tesseract-ocr tesseract-ocr-chi-sim libhivex-bin wapiti \
	libreoffice-writer-nogui libreoffice-calc-nogui fonts-wqy-microhei
# Outside data, where internal/testenv looks for it: see docs/README.md.
TEST_DATA ?= ../shared/data
DATA_DIR := $(or $(wildcard $(TEST_DATA)),.cache/data)
WEB := node/console/web
PAGES := node/console/dist/index.html
API_TYPES := $(WEB)/src/api/schema.d.ts
CONSOLE_SOURCES := $(shell find $(WEB)/src $(WEB)/public $(WEB)/*.* -type f -not -name schema.d.ts -not -name openapi.json 2>/dev/null)
CONSOLE_SOURCES += node/infra/alertkind/names.json node/storage/eventstore/logsql/labels.txt node/storage/eventstore/logsql/values.txt
NODE_MODULES := $(WEB)/node_modules/.package-lock.json

.PHONY: help run build test test-short test-tags test-arm64 check lint fmt generate generated cross conformance agreement protocols fuzz simulate soak console test-console debian clean
.PHONY: install test-system test-stress surface surface-check
.PHONY: accuracy accuracy-short model lab lab-short

DAILY_TARGETS := run build install test test-all fmt lint generate check-all clean
DESCRIPTIONS = grep -hE '^[a-z0-9-]+:.*\#\# ' $(MAKEFILE_LIST) | awk -F ':.*\#\# ' '{printf "  make %-22s %s\n", $$1, $$2}'
MAKEFILE_HELP = $(DESCRIPTIONS) | grep -vE '^  make (bench|e2e)-'
help: ## the ten targets for daily use, then the names of the others
	@for target in $(DAILY_TARGETS); do $(MAKEFILE_HELP) | grep "^  make $$target "; done
	@echo; echo "make help-all describes these too:"
	@$(MAKEFILE_HELP) | awk '{print $$2}' | grep -vxF $(addprefix -e ,$(DAILY_TARGETS)) | sort | xargs | fold -sw 116 | sed 's/^/  /'

.PHONY: help-all
help-all: ## every target, with what it does
	@$(MAKEFILE_HELP)

run: build ## build, then tell the whole story: three tiers on this machine
	bin/fengsui demo

build: ## bin/fengsui, one static binary with the console in it
ifndef BUILT
	@$(MAKE) --no-print-directory --question console || $(MAKE) --no-print-directory --jobs 2 console modules
	@echo "Building bin/fengsui $(VERSION)"
	@$(call RELEASE_BUILD,$(VERSION),bin/fengsui)
endif

# The console is built on one core. Meanwhile the others compile the packages that do not embed it.
.PHONY: modules
modules:
	@echo "Compiling the Go packages. A first build takes about three minutes on two cores."
	@CGO_ENABLED=0 go build -trimpath $$(CGO_ENABLED=0 go list -e -deps -f '{{.ImportPath}} {{.Deps}}' . | grep -v fengsui/node/console | cut -d' ' -f1)

PREFIX ?= /usr/local
install: ## copy the program that make build made, its man pages, completion and samples to PREFIX (/usr/local); sets up no service
	@[ -x bin/fengsui ] || $(MAKE) --no-print-directory build
	install -D bin/fengsui "$(DESTDIR)$(PREFIX)/bin/fengsui"
	bin/fengsui man "$(DESTDIR)$(PREFIX)/share/man"
	bin/fengsui completion | install -Dm644 /dev/stdin "$(DESTDIR)$(PREFIX)/share/bash-completion/completions/fengsui"
	bin/fengsui completion zsh | install -Dm644 /dev/stdin "$(DESTDIR)$(PREFIX)/share/zsh/site-functions/_fengsui"
	bin/fengsui completion fish | install -Dm644 /dev/stdin "$(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/fengsui.fish"
	install -Dm644 -t "$(DESTDIR)$(PREFIX)/share/fengsui/sample" $(addprefix node/infra/sampledata/,demo.rules demo.sigma.yml county.pcap.gz)
	install -Dm644 -t "$(DESTDIR)$(PREFIX)/share/doc/fengsui" LICENSE NOTICE

PACKAGES ?= ./...
RACE_PACKAGES = $(if $(filter-out 0,$(RACE)),$(PACKAGES))
TESTRUN = $(GO_RUN) ./internal/cmd/testrun -race '$(RACE_PACKAGES)'
# Building test programs is most of the cost of testing, so make test builds only these. Small ones come first.
CORE_PACKAGES := ./gmcrypto ./capture/packet ./capture/flow ./gmcrypto/identity ./gmcrypto/channel \
	$(addprefix ./federation/,cluster link fsm gossip) $(addprefix ./cascade/,upload issue register query) \
	./capture/stream ./capture/pipeline ./analyze/engine ./analyze/signature ./analyze/sigma
ifeq ($(origin PACKAGES),file)
test: build ## the quick tests of the core, the changed packages, and three tiers of the built program; or all tests of PACKAGES
	@$(TESTRUN) -quick -program bin/fengsui $(CORE_PACKAGES)
else
test: test-go
endif

.PHONY: test-all test-go test-skipped test-data vulncheck
test-all: ## every test that needs only Go and Node, unless its result is cached (PACKAGES; RACE=1 adds the race detector)
	@$(MAKE) --no-print-directory --jobs 2 test-console test-go
test-go:
	@$(TESTRUN) $(PACKAGES)

test-data: ## fetch the public test data (or SETS of it) into .cache/data, by commit and digest; MIRROR replaces https://github.com
	@$(GO_RUN) ./internal/cmd/fetchdata $(addprefix -mirror ,$(MIRROR)) $(SETS)

test-system: test-all ## make test-all, then what it skipped: tests that need other programs, root or namespaces
	@$(MAKE) --no-print-directory test-skipped
test-skipped: debian-tools
	deploy/unpack openssh frr postgresql mariadb samba slapd krb5 ansible-collections vmauth
	@$(TESTRUN) -system $(PACKAGES)

# The parts of .ci/checks.txt.
.PHONY: check-all check-change race race-build race-tree race-system debian-tools
CHECKRUN = CGO_ENABLED=0 go build -trimpath -o $(TOOLS)/checkrun ./internal/cmd/checkrun && \
	CI=true SYSTEM_TESTS=required $(if $(wildcard $(TEST_DATA)),TEST_DATA_REQUIRED=1) exec checkrun $(if $(LIST),-list)
check-all: ## every check, or those of PARTS (as root, many hours); a stopped run continues, and AGAIN=1 starts anew
	@$(CHECKRUN) -all $(if $(AGAIN),-again) $(PARTS)
check-change: ## what .ci/run runs: the fixed checks, then others until minute 60; LIST=1 only prints their order
	@$(CHECKRUN) -base '$(CI_BASE)' $(addprefix -started ,$(CI_STARTED))

RACE_ONLY = $(GO_RUN) ./internal/cmd/testrun -only-race -race
race: ## those of PACKAGES that can run several goroutines, under the race detector; SHARD=1/4 runs a quarter of their tests
	@$(RACE_ONLY) '$(PACKAGES)' $(addprefix -shard ,$(SHARD))
race-tree: ## whole nodes in three tiers under the race detector, on the real clock and in a simulation with faults
	@$(RACE_ONLY) ./node/internal/integration -test TestThreeTiers -test TestTrees/1
# This compiles for race-tree while other checks wait.
race-build:
	CGO_ENABLED=1 go test -race -trimpath -vet=off -c -o /dev/null ./node/internal/integration
# The plain run finds the tests that skip. After make test-all its results are cached.
race-system: test-go
	@$(MAKE) --no-print-directory test-skipped RACE=1
debian-tools:
	@$(MAKE) --no-print-directory debian

COUNT ?= 20
CONCURRENT = $(shell git grep -lE '^\s*go [a-z]|\.Go\b' -- '*.go' ':!*_test.go' ':!deploy/bench' ':!*/testdata/*' | xargs dirname | sort -u | sed 's,^,./,')
test-stress: ## the packages that start goroutines (or PACKAGES), COUNT (20) times each, in shuffled order
	@$(TESTRUN) -count $(COUNT) $(if $(filter ./...,$(PACKAGES)),$(CONCURRENT),$(PACKAGES))

test-short: ## make test-all without its slowest tests and without the console's
	SYSTEM_TESTS=off $(AS_SHIPPED) -short $(PACKAGES)

# The parts that need C libraries, each behind a build tag. Add a tag with its package of Debian.
TAGS := yara hyperscan libpcap odbc
TAG_DEBIAN := libyara-dev libhyperscan-dev libpcap-dev unixodbc-dev unixodbc libsqliteodbc odbc-postgresql
test-tags: ## the optional parts behind build tags (cgo), with the C libraries they need
	@$(MAKE) --no-print-directory debian DEBIAN="$(TAG_DEBIAN)"
	deploy/unpack postgresql
	@for tag in $(TAGS); do dirs=$$(git grep -l "^//go:build $$tag$$" -- '*_test.go' | xargs -n1 dirname | sort -u | sed 's,^,./,'); \
		echo "$$tag: $$dirs"; CGO_ENABLED=1 go vet -trimpath -tags $$tag $$dirs; CGO_ENABLED=1 go test -trimpath -vet=off -count 1 -tags $$tag $$dirs; done

.PHONY: test-samba
test-samba: ## a share of Debian's Samba is read over SMB (as root)
	deploy/unpack samba
	$(AS_SHIPPED) ./node/feature/datasec/fileshare -count 1

test-arm64: ## what is written in assembly for arm64, run by Debian's qemu-user-static
	@$(MAKE) --no-print-directory debian DEBIAN=qemu-user-static
	GOARCH=arm64 CGO_ENABLED=0 go test -count 1 -exec qemu-aarch64-static ./analyze/signature/prefilter

check: surface-check generated lint cross ## nothing public is removed, generated files are current, linters, builds for every architecture

GOLANGCI = CGO_ENABLED=0 GOFLAGS="$(GOFLAGS) -trimpath" golangci-lint run
lint: $(API_TYPES) $(TOOLS)/golangci-lint-$(GOLANGCI_VERSION) $(TOOLS)/gofumpt-$(GOFUMPT_VERSION) ## the linters and type checkers of Go, the console and Python
	@out=$$(gofumpt -l $$(git ls-files '*.go' | grep -v '\.pb\.go$$')); [ -z "$$out" ] || { echo "not gofumpt-ed (make fmt):"; echo "$$out"; exit 1; }
	$(GOLANGCI)
	$(GOLANGCI) --config .golangci-new.yml
	cd deploy/webscore && $(GOLANGCI)
	cd $(WEB) && npm run --silent lint
	deploy/lint-python
	go mod tidy -diff

VULNDB ?= https://vuln.go.dev
vulncheck: $(TOOLS)/govulncheck-$(GOVULNCHECK_VERSION) ## known vulnerabilities that the code (PACKAGES) can reach, by the database at VULNDB
	@deploy/vulncheck '$(VULNDB)' $(PACKAGES)

fmt: $(TOOLS)/gofumpt-$(GOFUMPT_VERSION) ## format all Go files, and the console's
	gofumpt -w $$(git ls-files '*.go' | grep -v '\.pb\.go$$')
	@$(MAKE) --silent $(NODE_MODULES) && cd $(WEB) && npm run --silent fmt

generate: generate-code surface ## write every generated file: wire messages, names of fields, reference pages, the public surface, NOTICE

.PHONY: generate-code
generate-code: $(TOOLS)/protoc-gen-go-$(PROTOC_GEN_GO_VERSION)
	@$(MAKE) --no-print-directory debian DEBIAN="protobuf-compiler libprotobuf-dev"
	CGO_ENABLED=0 GOFLAGS="$(GOFLAGS) -trimpath" go generate ./...
	$(GO_RUN) ./internal/cmd/reference
	$(GO_RUN) ./internal/cmd/notice text > .cache/NOTICE && cp .cache/NOTICE NOTICE

generated: generate-code
	@git diff --exit-code --stat -- '*.pb.go' '*_gen.go' docs/fields.md docs/reference NOTICE || { echo "generated files were not current: commit what make generate changed"; exit 1; }

surface: ## only docs/openapi.json and the lists in deploy/surface; refuses to remove a line
	$(GO_RUN) ./internal/cmd/surface write

surface-check:
	$(GO_RUN) ./internal/cmd/surface check
	$(GO_RUN) ./internal/cmd/surface goapi

cross: ## build for every architecture a county may run (ARCHES), into .cache/cross
	@for arch in $(ARCHES); do \
		echo "linux/$$arch"; CGO_ENABLED=0 GOOS=linux GOARCH=$$arch go build -trimpath -ldflags "-s -w" -o .cache/cross/fengsui-$$arch . ; done

conformance: ## signatures against Suricata: its own cases, evasions, real rules on made traffic; by case and in total
	$(AS_SHIPPED) ./node/siem/offline/detect -count 1 -timeout 10m -run '^Test(Conformance|Evasion|RuleLab)$$' -v

agreement: ## alerts, flows, transactions and files against what Suricata saw in the same captures
	$(AS_SHIPPED) ./node/siem/offline/detect -count 1 -timeout 10m -run '^Test(Agreement|WorkersAgreeOnCaptures)$$' -v

accuracy: ## labelled attacks and harmless days through the detectors: the tables of docs/accuracy.md
	FENGSUI_ACCURACY=1 $(AS_SHIPPED) ./node/siem/behavior/accuracy -count 1 -v

.PHONY: accuracy-logs
accuracy-logs: ## an ordinary day of 1 000 hosts through the built-in log rules and scenarios: alerts, and events a second
	FENGSUI_ACCURACY=1 $(AS_SHIPPED) ./analyze/builtin/logrules -count 1 -v -run '^TestOrdinaryDay$$' -bench OrdinaryDay

accuracy-short: ## the same with fewer hosts and without signatures
	FENGSUI_ACCURACY=1 $(AS_SHIPPED) ./node/siem/behavior/accuracy -count 1 -v -short

.PHONY: websites websites-short
websites: ## 200 edits and 50 attacks on Debian's WordPress, MediaWiki and DokuWiki; Chromium opens every EVERY-th edit (1)
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	deploy/unpack dokuwiki mediawiki wordpress mariadb
	FENGSUI_CMS=$(or $(EVERY),1) $(AS_SHIPPED) ./node/feature/website -count 1 -timeout 1h -run '^TestRealSystems$$' -v
websites-short: ## 30 edits and the same attacks on DokuWiki alone
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	deploy/unpack dokuwiki
	FENGSUI_CMS=15 $(AS_SHIPPED) ./node/feature/website -count 1 -run '^TestRealSystems$$' -v -short

DOMAINS ?= $(DATA_DIR)/domains/dga-benign-dev.csv.gz
MODEL ?= analyze/dnswatch/names.json.gz
model: ## train the model of generated names on DOMAINS, into MODEL
	@$(MAKE) --no-print-directory debian DEBIAN="python3-xgboost wamerican"
	CGO_ENABLED=0 go run -trimpath ./analyze/dnswatch/train -names $(DOMAINS) -out $(MODEL)

protocols: ## write the golden files and docs/protocols.md from the captures
	go test ./capture/proto/registry -count 1 -update

SOAK ?= 10m
soak: ## replay at full speed for SOAK (10m) and hold memory flat
	FENGSUI_SOAK=$(SOAK) go test ./node/siem/offline/detect -count 1 -timeout 2h -run '^TestReplayKeepsMemoryFlat$$' -v

SEEDS ?= 200
SEED ?= 1
simulate: ## play SEEDS (200) whole trees of sites from SEED (1) on, on a simulated network and clock; with TREES=FILE it can be stopped and go on
	FENGSUI_SEEDS=$(SEEDS) FENGSUI_SEED=$(SEED) FENGSUI_TREES=$(abspath $(TREES)) $(AS_SHIPPED) ./node/internal/integration -count 1 -timeout 24h -run '^TestForest$$' -v

.PHONY: simulate-claims simulate-planted
simulate-claims: ## the same for trees in which every statement of the product is compared with what really happened
	@FENGSUI_STORY=Claims $(MAKE) --no-print-directory simulate

simulate-planted: ## check that the simulation fails with each of some planted faults
	FENGSUI_PLANT=1 $(AS_SHIPPED) ./node/internal/integration -count 1 -timeout 1h -run '^TestPlantedFaults' -v

SCENES ?= 12
lab: SEED = 36
lab: build ## a story of the simulation (SEED, SCENES) with real processes in network namespaces, a move and an upgrade in its middle
	@$(MAKE) --no-print-directory debian DEBIAN=iproute2
	E2E_BINARY=$(CURDIR)/bin/fengsui FENGSUI_SEED=$(SEED) FENGSUI_SCENES=$(SCENES) $(AS_SHIPPED) -exec 'unshare -r' ./node/cli/demo -count 1 -timeout 2h -run '^TestLab$$' -v $(LAB)
lab-short: ## three scenes of one without move and upgrade, and a small province
	@$(MAKE) --no-print-directory lab SEED=7 SCENES=3 LAB=-short
	bin/fengsui demo --shape 1,2,4 --once --json

FUZZTIME ?= 20s
FUZZJOBS ?= 1
fuzz: ## every fuzz target (of PACKAGES) for FUZZTIME (20s), FUZZJOBS (1) at once; a stopped run continues, and AGAIN=1 starts anew
	@$(GO_RUN) ./internal/cmd/fuzzrun -time $(FUZZTIME) -jobs $(FUZZJOBS) $(if $(AGAIN),-again) $(PACKAGES)

console: $(PAGES) ## the console's pages, which the binary embeds
# The help carries the manual: .manual lists the files that the last build read for it.
$(PAGES): $(wildcard $(shell cat node/console/dist/.manual 2>/dev/null))
$(PAGES): $(NODE_MODULES) $(CONSOLE_SOURCES)
	@echo "Building the console"
	@cd $(WEB) && rm -rf ../dist/assets && npm run --silent build -- --logLevel warn
# Only the type checker needs these. After a change to the API: make surface.
$(API_TYPES): $(NODE_MODULES) docs/openapi.json
	cp docs/openapi.json $(WEB)/openapi.json
	cd $(WEB) && npm run --silent types
# The file records that the console's tests have passed. They also read the manual.
test-console: .cache/console-tests-passed
	@true
.cache/console-tests-passed: $(NODE_MODULES) $(CONSOLE_SOURCES) $(shell find $(WEB)/src $(WEB)/e2e $(WEB)/maps docs *.md -not -name schema.d.ts)
	@mkdir -p .cache && cd $(WEB) && NO_COLOR=1 npm test --silent -- --reporter dot >$(CURDIR)/$@.new 2>&1 || { cat $(CURDIR)/$@.new; exit 1; }
	@mv $@.new $@ && grep -E '^ *Tests ' $@ | sed 's/^ *Tests */The console: /'
$(NODE_MODULES): $(WEB)/package-lock.json
	@echo "Installing the console's packages"
	@cd $(WEB) && npm ci --prefer-offline --no-audit --no-fund --loglevel=error
	@touch $@

include deploy/deploy.mk
include $(addprefix deploy/make/,compat.mk bench.mk e2e.mk examples.mk load.mk scores.mk)

# NAME counts only on the command line, because WSL sets it in the environment. Recipes and nested makes do not get it.
CHOSEN := $(if $(filter command line,$(origin NAME)),$(NAME))
unexport NAME
MAKEOVERRIDES := $(filter-out NAME=% NAME:=%,$(MAKEOVERRIDES))
NAMED_RULES := $(shell grep -ohE '^(bench|e2e)-[a-z0-9-]+' $(MAKEFILE_LIST))
CHOSEN_RULE = $(if $(word 2,$(CHOSEN)),,$(filter $(NAMED_RULES),$(1)-$(CHOSEN)))
LIST_NAMES = $(DESCRIPTIONS) | sed -n 's/^  make $@-/  make $@ NAME=/p'
REFUSE_NAME = { $(LIST_NAMES); echo "make $@: NAME must be one of these"; } >&2; exit 1

.PHONY: bench e2e $(NAMED_RULES)
bench: $(call CHOSEN_RULE,bench) ## run the benchmark NAME; without NAME, list them
e2e: $(call CHOSEN_RULE,e2e) ## run the end-to-end test NAME; without NAME, list them
bench e2e:
	@$(if $^,,$(if $(CHOSEN),$(REFUSE_NAME),$(LIST_NAMES)))

clean: ## remove what was built
	rm -rf bin dist .cache node/console/dist/* $(WEB)/node_modules

debian: ## install the plain tools that make test-system needs (as root; for others it names them)
	@missing=(); for p in $(DEBIAN); do [ "$$(dpkg-query -Wf '$${db:Status-Status}' $$p 2>/dev/null)" = installed ] || missing+=($$p); done; \
	[ $${#missing[@]} -eq 0 ] || { \
		[ $$(id -u) -eq 0 ] || { echo "please install: sudo apt-get install --no-install-recommends $${missing[*]}"; exit 1; }; \
		mkdir -p .cache; exec 9>.cache/apt.lock; flock 9; export DEBIAN_FRONTEND=noninteractive; apt-get update -qq && apt-get install -y -qq --no-install-recommends "$${missing[@]}"; }

$(TOOLS)/golangci-lint-$(GOLANGCI_VERSION):
	GOBIN=$(TOOLS) go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_VERSION) && touch $@
$(TOOLS)/gofumpt-$(GOFUMPT_VERSION):
	GOBIN=$(TOOLS) go install mvdan.cc/gofumpt@$(GOFUMPT_VERSION) && touch $@
$(TOOLS)/govulncheck-$(GOVULNCHECK_VERSION):
	GOBIN=$(TOOLS) go install golang.org/x/vuln/cmd/govulncheck@$(GOVULNCHECK_VERSION) && touch $@
$(TOOLS)/protoc-gen-go-$(PROTOC_GEN_GO_VERSION):
	GOBIN=$(TOOLS) go install google.golang.org/protobuf/cmd/protoc-gen-go@$(PROTOC_GEN_GO_VERSION) && touch $@
