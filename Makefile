# Fengsui. `make` lists the targets.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
TOOLS := $(CURDIR)/.cache/tools
export PATH := $(TOOLS):$(PATH)
export GOFLAGS ?= -buildvcs=false

# Exact versions, outside the product's go.mod: a linter must not choose our dependencies.
GOLANGCI_VERSION := v2.15.0
GOFUMPT_VERSION := v0.12.0
PROTOC_GEN_GO_VERSION := v1.36.12
# Tests without the race detector, compiled as the program is: they find its packages in the cache.
AS_SHIPPED := CGO_ENABLED=0 go test -trimpath -vet=off
DEBIAN := chromium tcpdump tshark tcpreplay nmap rpm nftables openssh-server frr smbclient iproute2 protobuf-compiler libprotobuf-dev python3 poppler-utils clamav-testfiles tesseract-ocr tesseract-ocr-chi-sim catdoc postgresql mariadb-server

.PHONY: bench-cases help run build test test-short test-tags test-arm64 check lint fmt generate generated cross bench bench-packets bench-burst e2e-logs e2e-logs-short conformance agreement protocols fuzz simulate soak console test-console e2e-console e2e-console-short debian clean
.PHONY: accuracy bench-intel accuracy-short model
.PHONY: lab lab-short bench-county bench-peers

help: ## what can be made
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-20s %s\n", $$1, $$2}'

run: build ## build, then tell the whole story: three tiers on this machine
	bin/fengsui demo

build: console ## bin/fengsui, one static binary with the console in it
	CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X fengsui/node/cli.version=$(VERSION)" -o bin/fengsui .

# These run whole trees on the real clock, and get the machine for themselves: beside other tests their sites take each other for dead.
ALONE := fengsui/node fengsui/node/demo
RACE := go test -race -vet=off -shuffle=on -timeout 30m
test: debian test-console ## every test, with the race detector
	$(RACE) $$(go list ./... | grep -vx $(ALONE:%=-e %))
	$(RACE) -p 1 $(ALONE)

test-short: ## what fits in a minute: no processes, no network namespaces
	go test -short ./...

# The parts that need C libraries, each behind a build tag. Add a tag with its package of Debian.
TAGS := yara hyperscan libpcap
TAG_DEBIAN := libyara-dev libhyperscan-dev libpcap-dev
test-tags: ## the optional parts behind build tags (cgo), with the C libraries they need
	@$(MAKE) --no-print-directory debian DEBIAN="$(TAG_DEBIAN)"
	@for tag in $(TAGS); do dirs=$$(grep -rl --include='*_test.go' "^//go:build $$tag$$" . | xargs -n1 dirname | sort -u); \
		echo "$$tag: $$dirs"; CGO_ENABLED=1 go vet -tags $$tag $$dirs; CGO_ENABLED=1 go test -count 1 -tags $$tag $$dirs; done

.PHONY: test-samba
test-samba: ## a share of Debian's Samba is read over SMB (as root)
	@$(MAKE) --no-print-directory debian DEBIAN=samba
	FENGSUI_SAMBA=1 $(AS_SHIPPED) ./node/data/fileshare -count 1

test-arm64: ## what is written in assembly for arm64, run by Debian's qemu-user-static
	@$(MAKE) --no-print-directory debian DEBIAN=qemu-user-static
	GOARCH=arm64 CGO_ENABLED=0 go test -count 1 -exec qemu-aarch64-static ./analyze/signature/prefilter

check: lint generated cross ## linters, generated code is current, builds for every architecture

lint: $(PAGES) $(TOOLS)/golangci-lint-$(GOLANGCI_VERSION) $(TOOLS)/gofumpt-$(GOFUMPT_VERSION)
	@out=$$(gofumpt -l $$(git ls-files '*.go' | grep -v '\.pb\.go$$')); [ -z "$$out" ] || { echo "not gofumpt-ed (make fmt):"; echo "$$out"; exit 1; }
	CGO_ENABLED=0 GOFLAGS="$(GOFLAGS) -trimpath" golangci-lint run
	cd $(WEB) && npm run --silent lint
	go mod tidy -diff

fmt: $(TOOLS)/gofumpt-$(GOFUMPT_VERSION) ## format all Go files, and the console's
	gofumpt -w $$(git ls-files '*.go' | grep -v '\.pb\.go$$')
	@$(MAKE) --silent $(WEB)/node_modules/.package-lock.json && cd $(WEB) && npm run --silent fmt

generate: debian $(TOOLS)/protoc-gen-go-$(PROTOC_GEN_GO_VERSION) ## regenerate the wire messages and the names of fields
	go generate ./...

generated: generate
	@git diff --exit-code --stat -- '*.pb.go' '*_gen.go' docs/fields.md || { echo "generated code was not current: commit what make generate changed"; exit 1; }

cross: ## build for every architecture a county may run
	@for arch in amd64 arm64 loong64 riscv64; do \
		echo "linux/$$arch"; CGO_ENABLED=0 GOOS=linux GOARCH=$$arch go build -trimpath -o /dev/null . ; done

bench-cases: ## lists, clocks and receipts of cases; CLOSED=1000000 is the size of the archive
	FENGSUI_CLOSED=$(or $(CLOSED),1000000) $(AS_SHIPPED) ./node/soc/cases -run '^$$' -bench . -benchtime 1x -timeout 1h

bench-intel: ## ten million indicators: memory, look-ups, an update
	$(AS_SHIPPED) ./node/soc/intel -run '^$$' -bench . -benchtime 1x

bench: ## every benchmark, beside the code it measures
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	go test -run '^$$' -bench . -benchmem -benchtime 0.5s ./...

conformance: ## signatures against Suricata: its own cases, evasions, real rules on made traffic; by case and in total
	$(AS_SHIPPED) ./node/detect -count 1 -timeout 10m -run '^Test(Conformance|Evasion|RuleLab)$$' -v

agreement: ## alerts, flows, transactions and files against what Suricata saw in the same captures
	$(AS_SHIPPED) ./node/detect -count 1 -timeout 10m -run '^Test(Agreement|WorkersAgreeOnCaptures)$$' -v

accuracy: ## labelled attacks and harmless days through the detectors: the tables of docs/accuracy.md
	FENGSUI_ACCURACY=1 $(AS_SHIPPED) ./node/watch/accuracy -count 1 -v

accuracy-short: ## the same with fewer hosts and without signatures
	FENGSUI_ACCURACY=1 $(AS_SHIPPED) ./node/watch/accuracy -count 1 -v -short

CMS := wordpress wordpress-theme-twentytwentyone mediawiki dokuwiki php-cli php-mysql php-sqlite3 mariadb-server
.PHONY: websites websites-short bench-websites
websites: ## 200 edits and 50 attacks on Debian's WordPress, MediaWiki and DokuWiki; Chromium opens every EVERY-th edit (1)
	@$(MAKE) --no-print-directory debian DEBIAN="$(CMS) chromium fonts-noto-cjk"
	FENGSUI_CMS=$(or $(EVERY),1) $(AS_SHIPPED) ./node/website -count 1 -timeout 1h -run '^TestRealSystems$$' -v
websites-short: ## 30 edits and the same attacks on DokuWiki alone
	@$(MAKE) --no-print-directory debian DEBIAN="dokuwiki php-cli chromium fonts-noto-cjk"
	FENGSUI_CMS=15 $(AS_SHIPPED) ./node/website -count 1 -run '^TestRealSystems$$' -v -short
bench-websites: ## a round over 1 000 websites
	$(AS_SHIPPED) ./node/website -run '^$$' -bench Thousand -benchtime 1x

DOMAINS ?= ../shared/data/domains/dga-benign-dev.csv.gz
MODEL ?= analyze/dnswatch/names.json.gz
model: ## train the model of generated names on DOMAINS, into MODEL
	@$(MAKE) --no-print-directory debian DEBIAN="python3-xgboost wamerican"
	CGO_ENABLED=0 go run -trimpath ./analyze/dnswatch/train -names $(DOMAINS) -out $(MODEL)

# Debian does not let syslog-ng be installed beside rsyslog: it is unpacked, with its libraries installed.
SENDERS := rsyslog rsyslog-relp rsyslog-elasticsearch rsyslog-gnutls snmp
SERVERS := openssh-server postgresql mariadb-server libivykis0 libnet1 libpcre3 libjson-c5 libwrap0
SYSLOG_NG := $(CURDIR)/.cache/syslog-ng
e2e-logs: build ## real senders of logs against a node: rsyslog, syslog-ng, snmptrap, sshd, PostgreSQL, MariaDB, Kafka; each line is found byte for byte
	@$(MAKE) --no-print-directory debian DEBIAN="$(SENDERS) $(SERVERS)"
	@[ -d $(SYSLOG_NG) ] || { d=$$(mktemp -d) && cd $$d && apt-get download -q syslog-ng-core && dpkg -x syslog-ng-core_*.deb $(SYSLOG_NG); }
	E2E_BINARY=$(CURDIR)/bin/fengsui SYSLOG_NG=$(SYSLOG_NG) $(AS_SHIPPED) ./node/collect/e2e -count 1 -v

e2e-logs-short: build ## the same without databases
	@$(MAKE) --no-print-directory debian DEBIAN="$(SENDERS)"
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/collect/e2e -count 1 -short

BENCH_PCAP ?= $(CURDIR)/.cache/bench.pcap
BENCH_RULES ?= $(abspath $(firstword $(wildcard ../shared/data/rules/etopen*2025*.tar.gz)))
BENCH_HYPERSCAN := $(CURDIR)/.cache/bench-hyperscan
bench-burst: ## ten minutes of packets with their events stored: at least 85 % of the speed without (BENCH_PCAP, BENCH_RULES; BENCH_BURST=1m is shorter)
	BENCH_PCAP=$(BENCH_PCAP) BENCH_RULES=$(BENCH_RULES) BENCH_BURST=$${BENCH_BURST:-10m} go test ./node/sensor -count 1 -timeout 60m -run '^TestBurst$$' -v

bench-packets: debian ## packets a second on the large capture (built when missing), beside Suricata if SURICATA names it or it is on PATH; writes docs/bench-packets.md
	@$(MAKE) --no-print-directory debian DEBIAN=libhyperscan-dev
	CGO_ENABLED=1 go test -c -tags hyperscan -o $(BENCH_HYPERSCAN) ./node/detect
	BENCH_PCAP=$(BENCH_PCAP) BENCH_HYPERSCAN=$(BENCH_HYPERSCAN) BENCH_WRITE=1 go test ./node/detect -count 1 -timeout 60m -run '^TestBenchPackets$$' -v

protocols: ## write the golden files and docs/protocols.md from the captures
	go test ./capture/proto/registry -count 1 -update

SOAK ?= 10m
soak: ## replay at full speed for SOAK (10m) and hold memory flat
	FENGSUI_SOAK=$(SOAK) go test ./node/detect -count 1 -timeout 2h -run '^TestReplayKeepsMemoryFlat$$' -v

SEEDS ?= 200
SEED ?= 1
simulate: ## play SEEDS (200) whole trees of sites from SEED (1) on, on a simulated network and clock; with TREES=FILE it can be stopped and go on
	FENGSUI_SEEDS=$(SEEDS) FENGSUI_SEED=$(SEED) FENGSUI_TREES=$(abspath $(TREES)) $(AS_SHIPPED) ./node -count 1 -timeout 24h -run '^TestForest$$' -v

SCENES ?= 12
lab: SEED = 36
lab: build debian ## a story of the simulation (SEED, SCENES) with real processes in network namespaces, a move and an upgrade in its middle
	E2E_BINARY=$(CURDIR)/bin/fengsui FENGSUI_SEED=$(SEED) FENGSUI_SCENES=$(SCENES) $(AS_SHIPPED) -exec 'unshare -r' ./node/demo -count 1 -timeout 2h -run '^TestLab$$' -v $(LAB)
lab-short: ## three scenes of one without move and upgrade, and a small province
	@$(MAKE) --no-print-directory lab SEED=7 SCENES=3 LAB=-short
	bin/fengsui demo --shape 1,2,4 --once --json

bench-county: build ## what a whole county costs with BENCH_RULES, 20 alerts and 200 lines of logs a second
	E2E_BINARY=$(CURDIR)/bin/fengsui BENCH_RULES=$(BENCH_RULES) $(AS_SHIPPED) ./node/demo -count 1 -run '^TestWholeCounty$$' -v

.PHONY: bench-hosts
bench-hosts: build ## what an agent costs its host, and 5 000 of them their node; as root
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/agent -run '^$$' -bench . -benchtime 1x -timeout 30m

bench-peers: ## the cascade beside NATS JetStream and Raft beside etcd, by turns: the table of docs/benchmarks.md
	@$(MAKE) --no-print-directory debian DEBIAN=etcd-server
	$(AS_SHIPPED) -c -o .cache/node.test ./node
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	cd deploy/bench && CGO_ENABLED=0 go run -trimpath . -nodes $(CURDIR)/.cache/node.test

FUZZTIME ?= 20s
fuzz: ## every fuzz target for FUZZTIME (20s)
	@for p in $$(go list ./...); do \
		for f in $$(go test -list '^Fuzz' $$p 2>/dev/null | grep '^Fuzz' || true); do \
			echo "$$p $$f"; go test $$p -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) | tail -n 1; done; done

# The console's pages. Their client is made from the API's own document, so the program is compiled once without them.
WEB := node/console/web
PAGES := node/console/dist/index.html
console: $(PAGES) ## the console's pages, which the binary embeds
$(PAGES): $(WEB)/node_modules/.package-lock.json $(shell find $(WEB)/src $(WEB)/public $(WEB)/*.* node/api node/soc -type f -not -name '*_test.go' -not -name schema.d.ts -not -name openapi.json 2>/dev/null)
	CGO_ENABLED=0 go run -trimpath . api > $(WEB)/openapi.json
	cd $(WEB) && npm run --silent types && rm -rf ../dist/assets && npm run --silent build
e2e-console: build ## what people do with the console, in Debian's Chromium against the demo; writes docs/screens
	@$(MAKE) --no-print-directory debian DEBIAN="chromium nftables openssh-server fonts-noto-cjk pngquant postgresql"
	node $(WEB)/e2e/run.mjs --screens docs/screens
	pngquant --force --ext .png --skip-if-larger 64 docs/screens/*.png
e2e-console-short: build ## the most important of that in a minute, without pictures
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	node $(WEB)/e2e/run.mjs --short
test-console: $(WEB)/node_modules/.package-lock.json
	cd $(WEB) && npm test --silent
$(WEB)/node_modules/.package-lock.json: $(WEB)/package-lock.json
	cd $(WEB) && npm ci --no-audit --no-fund --loglevel=error
	@touch $@

include deploy/deploy.mk
-include deploy/make/*.mk

clean: ## remove what was built
	rm -rf bin dist .cache node/console/dist/* $(WEB)/node_modules

# Debian's tools that the tests use: a capture to look at our own traffic, firewall and namespaces to prove blocking.
debian:
	@missing=(); for p in $(DEBIAN); do dpkg -s $$p >/dev/null 2>&1 || missing+=($$p); done; \
	[ $${#missing[@]} -eq 0 ] || { \
		[ $$(id -u) -eq 0 ] || { echo "please install: sudo apt-get install $${missing[*]}"; exit 1; }; \
		export DEBIAN_FRONTEND=noninteractive; apt-get update -qq && apt-get install -y -qq "$${missing[@]}"; }

$(TOOLS)/golangci-lint-$(GOLANGCI_VERSION):
	GOBIN=$(TOOLS) go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_VERSION) && touch $@
$(TOOLS)/gofumpt-$(GOFUMPT_VERSION):
	GOBIN=$(TOOLS) go install mvdan.cc/gofumpt@$(GOFUMPT_VERSION) && touch $@
$(TOOLS)/protoc-gen-go-$(PROTOC_GEN_GO_VERSION):
	GOBIN=$(TOOLS) go install google.golang.org/protobuf/cmd/protoc-gen-go@$(PROTOC_GEN_GO_VERSION) && touch $@
