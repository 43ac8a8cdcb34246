CHILDREN ?= 2000

.PHONY: bench-children
bench-children: ## what a parent costs with a quarter of CHILDREN (2000) and with all, or with a list such as 100,400; PROFILES=DIR keeps its profiles
	CHILDREN=$(CHILDREN) PROFILES=$(abspath $(PROFILES)) $(AS_SHIPPED) -count=1 -timeout 30m -v -run '^TestBenchChildren$$' ./node/site/tree
