.PHONY: web-score
web-score: ## the web attack detector beside the Core Rule Set, on attacks and on ordinary use of WordPress and MediaWiki; ATTACKS and POSTS choose earlier sets
	@$(MAKE) --no-print-directory debian DEBIAN="chromium"
	[ -d node/console/web/node_modules ] || (cd node/console/web && npm ci)
	cd deploy/webscore && CGO_ENABLED=0 go build -trimpath -o $(CURDIR)/.cache/web/webscore .
	CMS=$(CURDIR)/.cache/web deploy/webscore/record.sh .cache/web/webscore deploy/webscore/testdata/posts-$(or $(POSTS),2).txt .cache/web/recorded
	.cache/web/webscore deploy/webscore/testdata/attacks-$(or $(ATTACKS),4).tsv .cache/web/recorded/*.jsonl

.PHONY: bench-builtin
bench-builtin: build ## the CPU time that built-in detection adds to a node with BENCH_RULES, on the capture of bench-packets
	[ -f $(BENCH_PCAP) ] || deploy/make-bench-pcap $(DATA_DIR)/pcaps $(BENCH_PCAP)
	deploy/bench-builtin bin/fengsui $(BENCH_PCAP) $(BENCH_RULES)

BENCH_SIGMA ?= $(abspath $(wildcard $(DATA_DIR)/sigma))
.PHONY: bench-check
bench-check: build ## events a second and peak memory of "compromised check" on EVTX files of two sizes, beside "sigma" with the rules in BENCH_SIGMA
	E2E_BINARY=$(CURDIR)/bin/fengsui BENCH_SIGMA=$(BENCH_SIGMA) $(AS_SHIPPED) ./node/feature/compromise/filecheck -run '^$$' -bench Command -benchtime 1x -timeout 30m

.PHONY: scores
scores: build ## fail if a recorded attack that a release has reported is lost; RELEASE=0.6.0 records that release instead
	deploy/score/history.py bin/fengsui $(DATA_DIR) $(if $(RELEASE),--release $(RELEASE))
