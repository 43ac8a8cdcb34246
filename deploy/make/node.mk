LINK_PCAP := $(CURDIR)/.cache/link.pcap

.PHONY: link-pcap
link-pcap: $(LINK_PCAP) ## .cache/link.pcap, a second BENCH_PCAP: mostly long TLS flows, few attacks
$(LINK_PCAP): $(wildcard capture/packettest/linkpcap/*.go)
	mkdir -p $(@D)
	CGO_ENABLED=0 go run -trimpath ./capture/packettest/linkpcap $@

# BENCH_PROGRAM names a program that is built already.
.PHONY: bench-node
bench-node: $(if $(BENCH_PROGRAM),,build) $(filter $(LINK_PCAP),$(abspath $(BENCH_PCAP))) ## a whole node beside detect and Suricata (SURICATA) on BENCH_PCAP; BENCH_PARTS=replay,live (as root), BENCH_CONTESTANTS=node,builtin,detect,suricata, ROUNDS=5, LIVE_PACKETS=300000
	[ -f $(BENCH_PCAP) ] || ../shared/tools/make-bench-pcap.sh $(BENCH_PCAP)
	CGO_ENABLED=0 go build -trimpath -o .cache/benchnode ./deploy/benchnode
	.cache/benchnode -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(BENCH_PCAP) -rules $(BENCH_RULES) $(addprefix -parts ,$(BENCH_PARTS)) \
		$(addprefix -contestants ,$(BENCH_CONTESTANTS)) $(addprefix -rounds ,$(ROUNDS)) $(addprefix -live-packets ,$(LIVE_PACKETS))
