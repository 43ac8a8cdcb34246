.PHONY: store-cluster
CLUSTER_RATE ?= 20000
store-cluster: build ## a storage node is added and another killed while CLUSTER_RATE lines a second arrive; every acknowledged line is found once
	CLUSTER_RATE=$(CLUSTER_RATE) CLUSTER_PHASE=25 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -v -timeout 20m \
		-run '^TestStorageNodeIsAddedAndAnotherKilledUnderLoad$$'

.PHONY: store-copies
store-copies: build ## with two copies, a storage node's directory is deleted while CLUSTER_RATE lines a second arrive; every acknowledged line is found once
	CLUSTER_RATE=$(CLUSTER_RATE) CLUSTER_PHASE=25 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -v -timeout 30m \
		-run '^TestStorageNodeLossUnderLoadWithTwoCopies$$'
