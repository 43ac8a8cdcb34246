# A node and its event store under load.
.PHONY: soak-node soak-node-short store-cluster store-copies store-million

SOAK_PCAP ?= $(DATA_DIR)/pcaps
SOAK_NODE = CGO_ENABLED=0 go build -trimpath -o .cache/soaknode ./deploy/benchnode && \
	.cache/soaknode -parts soak -program $(or $(BENCH_PROGRAM),bin/fengsui) -pcap $(SOAK_PCAP) -rules $(BENCH_RULES)

soak-node: $(if $(BENCH_PROGRAM),,build) ## a whole node on live traffic and logs (as root): memory and files must stop growing; SOAK=2h, RATE=4000 packets/s, SOAK_PCAP
	$(SOAK_NODE) $(if $(filter file,$(origin SOAK)),,-soak $(SOAK)) $(addprefix -rate ,$(RATE))
# Five minutes do not fill the node's tables, so only fast growth fails.
soak-node-short: $(if $(BENCH_PROGRAM),,build) ## five minutes of soak-node
	$(SOAK_NODE) -soak 5m -rate $(or $(RATE),1000) -slack 8

CLUSTER_RATE ?= 20000
store-cluster: build ## a storage node is added and another killed while CLUSTER_RATE lines a second arrive; every acknowledged line is found once
	CLUSTER_RATE=$(CLUSTER_RATE) CLUSTER_PHASE=25 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -v -timeout 20m \
		-run '^TestStorageNodeIsAddedAndAnotherKilledUnderLoad$$'

store-copies: build ## with two copies, a storage node's directory is deleted while CLUSTER_RATE lines a second arrive; every acknowledged line is found once
	CLUSTER_RATE=$(CLUSTER_RATE) CLUSTER_PHASE=25 E2E_BINARY=$(CURDIR)/bin/fengsui $(AS_SHIPPED) ./node/siem/collector/e2e -count 1 -v -timeout 30m \
		-run '^TestStorageNodeLossUnderLoadWithTwoCopies$$'

store-million: ## a million logs with 50 000 field names are all found after a forced merge and restarts
	FENGSUI_MILLION_LOGS=1 $(AS_SHIPPED) -count=1 -timeout 20m -v -run '^TestMillionLogsWithManyFieldNames$$' ./node/storage/victorialogs
