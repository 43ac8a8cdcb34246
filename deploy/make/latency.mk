ROUNDS ?= 5

.PHONY: bench-two-hops bench-demo
bench-two-hops: ## the two-hop rows of bench-peers against JetStream, default and tuned; ROUNDS (5) take two minutes
	$(AS_SHIPPED) -c -o .cache/node.test ./node
	@go version; grep -m1 'model name' /proc/cpuinfo || true
	cd deploy/bench && CGO_ENABLED=0 go run -trimpath . -nodes $(CURDIR)/.cache/node.test -two-hops -rounds $(ROUNDS)

bench-demo: build $(COMPAT_DIR)/$(COMPAT_FIRST_COMMIT)/fengsui ## an alert from county to province in the demo, beside the first release; ROUNDS (5)
	@grep -m1 'model name' /proc/cpuinfo || true
	deploy/bench-demo bin/fengsui $(COMPAT_DIR)/$(COMPAT_FIRST_COMMIT)/fengsui $(ROUNDS)
