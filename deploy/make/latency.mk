ROUNDS ?= 5

.PHONY: bench-two-hops bench-demo
bench-two-hops: ## the two-hop rows of bench-peers against JetStream, default and tuned; ROUNDS (5) take two minutes
	$(AS_SHIPPED) -c -o .cache/node.test ./node/internal/integration
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	cd deploy/bench && CGO_ENABLED=0 go run -trimpath . -nodes $(CURDIR)/.cache/node.test -two-hops -rounds $(ROUNDS)

bench-demo: build $(RELEASES_DIR)/$(COMPAT_FIRST_COMMIT)/fengsui ## an alert from county to province in the demo, beside the first release; ROUNDS (5)
	@grep -m1 'model name' /proc/cpuinfo || true
	deploy/bench-demo bin/fengsui $(RELEASES_DIR)/$(COMPAT_FIRST_COMMIT)/fengsui $(ROUNDS)

.PHONY: bench-short
bench-short: build ## one or two rounds of bench-node, bench-demo and bench-two-hops: their ratios in three minutes
	@$(MAKE) --no-print-directory debian DEBIAN="tcpreplay wireshark-common python3"
	@$(MAKE) --no-print-directory bench-node BENCH_PROGRAM=bin/fengsui BENCH_PARTS=replay BENCH_CONTESTANTS=node,detect ROUNDS=1
	@$(MAKE) --no-print-directory --old-file=build bench-demo ROUNDS=2
	@$(MAKE) --no-print-directory bench-two-hops ROUNDS=1
