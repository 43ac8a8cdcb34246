LINK_PCAP := $(CURDIR)/.cache/link.pcap

.PHONY: link-pcap
link-pcap: $(LINK_PCAP) ## .cache/link.pcap, a second BENCH_PCAP: mostly long TLS flows, few attacks
$(LINK_PCAP): $(wildcard capture/packettest/officelink/*.go)
	mkdir -p $(@D)
	CGO_ENABLED=0 go run -trimpath ./capture/packettest/linkpcap $@

# BENCH_PROGRAM names a program that is built already.
.PHONY: bench-node
bench-node: $(if $(BENCH_PROGRAM),,build) $(filter $(LINK_PCAP),$(abspath $(BENCH_PCAP))) ## a whole node beside detect, Suricata (SURICATA) with VictoriaLogs, and CrowdSec on BENCH_PCAP; BENCH_PARTS=replay,live,cpu,logs, and also restart, commands (EARLIER=program) or county (LENGTH=1h), all but replay as root; BENCH_CONTESTANTS=node,builtin,detect,sm3,suricata, ROUNDS=5, HOLD=20s, START_RATE, LIVE_RATE=50000, WORKERS=1
	[ -f $(BENCH_PCAP) ] || deploy/make-bench-pcap $(DATA_DIR)/pcaps $(BENCH_PCAP)
	CGO_ENABLED=0 go build -trimpath -o .cache/benchnode ./deploy/benchnode
	CGO_ENABLED=0 go build -trimpath -o $(TOOLS)/victoria-logs github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs
	deploy/unpack crowdsec
	.cache/benchnode -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(BENCH_PCAP) -rules $(BENCH_RULES) $(addprefix -parts ,$(BENCH_PARTS)) \
		$(addprefix -contestants ,$(BENCH_CONTESTANTS)) $(addprefix -rounds ,$(ROUNDS)) $(addprefix -hold ,$(HOLD)) \
		-victorialogs $(TOOLS)/victoria-logs -crowdsec .cache/servers/crowdsec $(addprefix -earlier ,$(EARLIER)) $(addprefix -county ,$(LENGTH)) \
		$(addprefix -start-rate ,$(START_RATE)) $(addprefix -live-rate ,$(LIVE_RATE)) $(addprefix -workers ,$(WORKERS))

SOAK_PCAP ?= $(DATA_DIR)/pcaps
SOAK_NODE = CGO_ENABLED=0 go build -trimpath -o .cache/soaknode ./deploy/benchnode && \
	.cache/soaknode -parts soak -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(SOAK_PCAP) -rules $(BENCH_RULES)

.PHONY: soak-node soak-node-short
soak-node: $(if $(BENCH_PROGRAM),,build) ## a whole node on live traffic and logs (as root): memory and files must stop growing; SOAK=2h, RATE=4000 packets/s, SOAK_PCAP
	$(SOAK_NODE) $(if $(filter file,$(origin SOAK)),,-soak $(SOAK)) $(addprefix -rate ,$(RATE))
# Five minutes do not fill the node's tables, so only fast growth fails.
soak-node-short: $(if $(BENCH_PROGRAM),,build) ## five minutes of soak-node
	$(SOAK_NODE) -soak 5m -rate $(or $(RATE),1000) -slack 8
