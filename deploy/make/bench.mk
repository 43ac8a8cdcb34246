# The benchmarks. make bench NAME=x runs the rule bench-x, and make bench lists the descriptions.
BENCH_PCAP ?= $(CURDIR)/.cache/bench.pcap
BENCH_RULES ?= $(abspath $(firstword $(wildcard $(DATA_DIR)/rules/etopen*2025*.tar.gz)))
ROUNDS ?= 5
LINK_PCAP := $(CURDIR)/.cache/link.pcap

bench-alerts: ## time each order and grouping of 100 000 alert groups through HTTP
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAlertList$$' -benchtime 20x -timeout 20m ./node/internal/integration

bench-builtin: build ## the CPU time that built-in detection adds to a node with BENCH_RULES, on the capture BENCH_PCAP
	[ -f $(BENCH_PCAP) ] || deploy/make-bench-pcap $(DATA_DIR)/pcaps $(BENCH_PCAP)
	deploy/bench-builtin bin/fengsui $(BENCH_PCAP) $(BENCH_RULES)

bench-burst: ## ten minutes of packets with their events stored: at least 85 % of the speed without (BENCH_PCAP, BENCH_RULES; BENCH_BURST=1m is shorter)
	BENCH_PCAP=$(BENCH_PCAP) BENCH_RULES=$(BENCH_RULES) BENCH_BURST=$${BENCH_BURST:-10m} go test ./node/siem/sensor -count 1 -timeout 60m -run '^TestBurst$$' -v

bench-carriers: ## rate and latency of a link over UDP and over TCP, also with 2 % loss; one minute
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 nftables"
	$(AS_SHIPPED) -c -o .cache/link.test ./federation/link
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	deploy/bench-carriers .cache/link.test

bench-cases: ## lists, clocks and receipts of cases; CLOSED=1000000 is the size of the archive
	FENGSUI_CLOSED=$(or $(CLOSED),1000000) $(AS_SHIPPED) ./node/soc/cases -run '^$$' -bench . -benchtime 1x -timeout 1h

BENCH_SIGMA ?= $(abspath $(wildcard $(DATA_DIR)/sigma))
bench-check: build ## events a second and peak memory of "compromised check" on EVTX files of two sizes, beside "sigma" with the rules in BENCH_SIGMA
	E2E_BINARY=$(CURDIR)/bin/fengsui BENCH_SIGMA=$(BENCH_SIGMA) $(AS_SHIPPED) ./node/feature/machinecheck/filecheck -run '^$$' -bench Command -benchtime 1x -timeout 30m

bench-check-memory: ## the peak memory of fengsui-check on 1 GB of EVTX files
	@$(MAKE) --no-print-directory check-programs CHECK_TARGETS=linux-amd64
	CHECK_PROGRAMS=$(CURDIR)/bin/check $(AS_SHIPPED) ./node/cli/fengsui-check -timeout 30m -run '^$$' -bench 'Gigabyte|TenTimes' -benchtime 1x

CHILDREN ?= 2000
bench-children: ## what a parent costs with a quarter of CHILDREN (2000) and with all, or with a list such as 100,400; PROFILES=DIR keeps its profiles
	CHILDREN=$(CHILDREN) PROFILES=$(abspath $(PROFILES)) $(AS_SHIPPED) -count=1 -timeout 30m -v -run '^TestBenchChildren$$' ./node/site/tree

COLLECTION_PCAP ?= $(LINK_PCAP)
bench-collection: $(if $(BENCH_PROGRAM),,build) $(if $(BENCH_AGENT),,agent) $(COLLECTION_PCAP) ## as root: the memory of a probe on a host with 8 GB and of an agent on one with 1 GB, under load; at most 5 % each
	$(GO_RUN) ./deploy/benchnode collection -program $(or $(BENCH_PROGRAM),bin/fengsui) -agent $(or $(BENCH_AGENT),bin/fengsui-agent) \
		-pcap $(COLLECTION_PCAP) -rules $(BENCH_RULES)

bench-compromised: ## time the list of compromised hosts and a host's page through HTTP, with 100 000 hosts and a million alerts
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkCompromisedHosts$$' -benchtime 20x -timeout 30m -v ./node/internal/integration

bench-county: build ## what a whole county costs with BENCH_RULES, 48 alerts and 200 lines of logs a second
	E2E_BINARY=$(CURDIR)/bin/fengsui BENCH_RULES=$(BENCH_RULES) $(AS_SHIPPED) ./node/cli/demo -count 1 -run '^TestWholeCounty$$' -v

bench-county-report: ## time the monthly report of a county with 145 002 attackers, and check that the node stays under 1 GB
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkBusyCounty$$' -benchtime 3x -timeout 30m -v ./node/internal/integration

bench-demo: build $(LAST_RELEASE) ## an alert from county to province in the demo, beside the last release; ROUNDS (5)
	@grep -m1 'model name' /proc/cpuinfo || true
	deploy/bench-demo bin/fengsui $(LAST_RELEASE) $(ROUNDS)

FACT_EVENTS ?= 100000000
FACT_DIR ?= $(CURDIR)/.cache/facts-$(FACT_EVENTS)
bench-facts: ## as root: search FACT_EVENTS events for 1 and for 50 facts during capture; the store stays in FACT_DIR
	FENGSUI_FACT_EVENTS=$(FACT_EVENTS) FENGSUI_FACT_DIR=$(FACT_DIR) $(AS_SHIPPED) -run '^$$' -bench '^BenchmarkFactSearch$$' -benchtime 2x -timeout 60m ./node/internal/integration

bench-firewall: $(if $(BENCH_PROGRAM),,build) $(or $(EARLIER),$(LAST_RELEASE)) ## as root: the CPU time for a change to another table beside 65,536 entries; at most a twentieth of that of 0.7.0 (EARLIER=program)
	@$(MAKE) --no-print-directory debian DEBIAN="iproute2 nftables"
	@grep -m1 'model name' /proc/cpuinfo || true
	$(GO_RUN) ./deploy/benchnode firewall -program $(or $(BENCH_PROGRAM),bin/fengsui) -earlier $(or $(EARLIER),$(LAST_RELEASE))

bench-go: ## every Go benchmark, for half a second each
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	go test -run '^$$' -bench . -benchmem -benchtime 0.5s ./...

bench-hosts: build ## what an agent costs its host, and 5 000 of them their node; as root
	E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/feature/agent -run '^$$' -bench . -benchtime 1x -timeout 30m

bench-intel: ## ten million indicators: memory, look-ups, an update
	$(AS_SHIPPED) ./node/feature/threatintel -run '^$$' -bench . -benchtime 1x

# BENCH_PROGRAM names a program that is built already.
bench-node: $(if $(BENCH_PROGRAM),,build) $(filter $(LINK_PCAP),$(abspath $(BENCH_PCAP))) ## a whole node beside detect, Suricata (SURICATA) with VictoriaLogs, and CrowdSec on BENCH_PCAP; BENCH_PARTS=replay,live,cpu,logs, and also stages, restart, commands (EARLIER=program) or county (LENGTH=1h), all but replay and stages as root; BENCH_CONTESTANTS=node,builtin,detect,sm3,suricata, ROUNDS=5, HOLD=20s, START_RATE, LIVE_RATE=50000, WORKERS=1
	[ -f $(BENCH_PCAP) ] || deploy/make-bench-pcap $(DATA_DIR)/pcaps $(BENCH_PCAP)
	CGO_ENABLED=0 go build -trimpath -o .cache/benchnode ./deploy/benchnode
	CGO_ENABLED=0 go build -trimpath -o $(TOOLS)/victoria-logs github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs
	deploy/unpack crowdsec
	.cache/benchnode -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(BENCH_PCAP) -rules $(BENCH_RULES) $(addprefix -parts ,$(BENCH_PARTS)) \
		$(addprefix -contestants ,$(BENCH_CONTESTANTS)) $(addprefix -rounds ,$(ROUNDS)) $(addprefix -hold ,$(HOLD)) \
		-victorialogs $(TOOLS)/victoria-logs -crowdsec .cache/servers/crowdsec $(addprefix -earlier ,$(EARLIER)) $(addprefix -county ,$(LENGTH)) \
		$(addprefix -start-rate ,$(START_RATE)) $(addprefix -live-rate ,$(LIVE_RATE)) $(addprefix -workers ,$(WORKERS))

BENCH_HYPERSCAN := $(CURDIR)/.cache/bench-hyperscan
bench-packets: link-pcap ## packets a second on two captures (built when missing), beside Suricata if SURICATA names it or it is on PATH; HYPERSCAN=1 adds that build; writes docs/bench-packets.md
	@$(MAKE) --no-print-directory debian DEBIAN="tcpreplay wireshark-common python3 $(if $(HYPERSCAN),libhyperscan-dev)"
	$(if $(HYPERSCAN),CGO_ENABLED=1 go test -c -tags hyperscan -o $(BENCH_HYPERSCAN) ./node/siem/offline/detect)
	BENCH_PCAP=$(BENCH_PCAP) BENCH_MIX=$(LINK_PCAP) BENCH_HYPERSCAN=$(if $(HYPERSCAN),$(BENCH_HYPERSCAN)) ROUNDS=$(ROUNDS) BENCH_WRITE=1 \
		$(AS_SHIPPED) ./node/siem/offline/detect -count 1 -timeout 60m -run '^TestBenchPackets$$' -v

ORDERS ?= 10000
bench-orders: $(if $(BENCH_PROGRAM),,build) ## as root: the CPU time of the 100th order and of the ORDERS-th (10000) at each site, with nftables; at most 1.5 times
	@$(MAKE) --no-print-directory debian DEBIAN=curl
	@grep -m1 'model name' /proc/cpuinfo || true
	$(GO_RUN) ./deploy/benchnode orders -program $(or $(BENCH_PROGRAM),bin/fengsui) -orders $(ORDERS)

bench-peers: ## the cascade beside NATS JetStream and Raft beside etcd, by turns: the table of docs/benchmarks.md
	deploy/unpack etcd
	$(AS_SHIPPED) -c -o .cache/node.test ./node/internal/integration
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	cd deploy/bench && CGO_ENABLED=0 $(CURDIR)/.cache/servers/etcd/run go run -trimpath . -nodes $(CURDIR)/.cache/node.test

bench-province: ## time the pages, a report, a restart and a backup of a province after half a year; PERCENT=10 of 50 million alerts, KEEP=dir, ONLY=report
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAgedProvince$$' -benchtime 1x -timeout 6h -v ./node/internal/integration \
		$(addprefix -province-percent ,$(PERCENT)) $(addprefix -province-dir ,$(abspath $(KEEP))) $(addprefix -province-only-,$(ONLY))

SEARCH_LINES ?= 10000000
SEARCH_DIR ?= $(CURDIR)/.cache/search-$(SEARCH_LINES)
bench-search: ## time searches in SEARCH_LINES stored log lines, which stay in SEARCH_DIR for the next run
	FENGSUI_SEARCH_LINES=$(SEARCH_LINES) FENGSUI_SEARCH_DIR=$(SEARCH_DIR) $(AS_SHIPPED) -run '^$$' -bench '^BenchmarkSearch$$' -benchtime 2x -timeout 30m ./node/storage/victorialogs

bench-short: build ## one or two rounds of node, demo and two-hops: their ratios in three minutes
	@$(MAKE) --no-print-directory debian DEBIAN="tcpreplay wireshark-common python3"
	@$(MAKE) --no-print-directory bench-node BENCH_PROGRAM=bin/fengsui BENCH_PARTS=replay BENCH_CONTESTANTS=node,detect ROUNDS=1
	@$(MAKE) --no-print-directory --old-file=build bench-demo ROUNDS=2
	@$(MAKE) --no-print-directory bench-two-hops ROUNDS=1

bench-storage-return: build ## how long a killed storage node with EVENTS (10,000,000) lines takes to come back, with and without its disk
	STORAGE_EVENTS=$(or $(EVENTS),10000000) E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -timeout 2h -run MeasureReturn -v

ALERTS ?= 100000
EARLIER_TREE = $(or $(EARLIER),$(LAST_RELEASE))
bench-tree: $(if $(BENCH_PROGRAM),,build) $(EARLIER_TREE) ## CPU time and memory for ALERTS (100000) alerts from a county to its province, as shares of the last release's (or EARLIER=program); ROUNDS (5)
	@grep -m1 'model name' /proc/cpuinfo || true
	$(GO_RUN) ./deploy/benchnode tree -program $(or $(BENCH_PROGRAM),bin/fengsui) -earlier $(EARLIER_TREE) -alerts $(ALERTS) -rounds $(ROUNDS)

bench-flood: $(if $(BENCH_PROGRAM),,build) ## three nodes of 1 GiB take 300 000 alerts: their memory, and a verdict after an election and a restart; ROUNDS (5)
	@$(MAKE) --no-print-directory debian DEBIAN=curl
	@grep -m1 'model name' /proc/cpuinfo || true
	$(GO_RUN) ./deploy/benchnode flood -program $(or $(BENCH_PROGRAM),bin/fengsui) -rounds $(ROUNDS)

bench-two-hops: ## the two-hop rows of NAME=peers against JetStream, default and tuned; ROUNDS (5) take two minutes
	$(AS_SHIPPED) -c -o .cache/node.test ./node/internal/integration
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	cd deploy/bench && CGO_ENABLED=0 go run -trimpath . -nodes $(CURDIR)/.cache/node.test -two-hops -rounds $(ROUNDS)

OTHER_ALERTS ?= 150000
bench-units: ## time the alert page of a unit with 500 assets beside 150 000 alerts of other units (OTHER_ALERTS)
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkUnitAlerts$$' -benchtime 50x -timeout 20m ./node/internal/integration -args -other-alerts $(OTHER_ALERTS)

bench-websites: ## a round over 1 000 websites
	$(AS_SHIPPED) ./node/feature/website -run '^$$' -bench Thousand -benchtime 1x

bench-who-else: ## the time from one county's verdict until a province of 122 counties names the other hosts; it needs about 12 GB
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkProvinceNamesOtherHosts$$' -benchtime 1x -timeout 30m ./node/internal/integration

bench-notice: ## the time from the act on a notice with 50 indicators until its reply is complete for 122 counties (BENCH_COUNTIES); it needs about 12 GB
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkReplyToANotice$$' -benchtime 1x -timeout 30m ./node/internal/integration

bench-notice-county: ## the time in which one county with 184 days and ten million events (BENCH_EVENTS) answers a notice with 50 indicators
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkCountyAnswersANotice$$' -benchtime 1x -timeout 30m ./node/internal/integration

bench-watch: ## the time from one county's verdict until all of 122 counties (FENGSUI_WATCH_COUNTIES) watch for its server; it needs about 12 GB
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAllCountiesWatch$$' -benchtime 1x -timeout 30m ./node/internal/integration

bench-watch-cost: ## a node's CPU time for BENCH_PCAP and for log lines, with and without a watch for 10,000 facts
	[ -f $(BENCH_PCAP) ] || deploy/make-bench-pcap $(DATA_DIR)/pcaps $(BENCH_PCAP)
	BENCH_PCAP=$(BENCH_PCAP) $(AS_SHIPPED) -v -run '^$$' -bench '^BenchmarkWatchCost$$' -benchtime 1x -timeout 30m ./node/internal/integration

# The tests and the nodes run one after the other, because each may write the file. A failure of one does not hide the others.
.PHONY: budgets
budgets: export BUDGETS_MODE = $(if $(WRITE),write,check)
budgets: export BUDGETS_REASON = $(REASON)
budgets: $(if $(BENCH_PROGRAM),,build) $(LINK_PCAP) ## hold allocations, the idle heap and the program's size against deploy/budgets/budgets.txt; WRITE=1 lowers the budgets, and with REASON=text raises them
	@$(MAKE) --no-print-directory debian DEBIAN=curl
	@status=0; \
	$(GO_RUN) ./deploy/benchnode budgets -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(LINK_PCAP) || status=1; \
	$(AS_SHIPPED) -p 1 -count 1 -run '^TestAllocationsOf' ./node/siem/sensor ./cascade/upload || status=1; \
	$(AS_SHIPPED) -count 1 ./deploy/budgets || status=1; \
	exit $$status

.PHONY: budgets-planted
budgets-planted: $(LINK_PCAP) ## check that the budgets fail if each alert is decoded a second time
	@dir=$$(mktemp -d); trap 'rm -rf $$dir' EXIT; source=$(CURDIR)/node/siem/alertfeed/window.go; \
	sed 's/s.alerts, s.err = decode(e)/decode(e); &/' $$source >$$dir/window.go; \
	! cmp -s $$source $$dir/window.go || { echo "the fault no longer fits $$source: plant it anew"; exit 1; }; \
	echo "{\"Replace\": {\"$$source\": \"$$dir/window.go\"}}" >$$dir/overlay; \
	CGO_ENABLED=0 go build -trimpath -overlay $$dir/overlay -o $$dir/fengsui .; \
	$(GO_RUN) ./deploy/benchnode budgets -program $$dir/fengsui -pcap $(LINK_PCAP) 2>&1 | tee $$dir/output || true; \
	grep -q 'alert-decodings-at-parent is .* above its budget' $$dir/output || { echo "the budgets have missed the second decoding"; exit 1; }

.PHONY: link-pcap
link-pcap: $(LINK_PCAP) ## .cache/link.pcap, a second BENCH_PCAP: mostly long TLS flows, few attacks
$(LINK_PCAP): $(wildcard capture/packettest/officelink/*.go)
	mkdir -p $(@D)
	CGO_ENABLED=0 go run -trimpath ./capture/packettest/linkpcap $@
