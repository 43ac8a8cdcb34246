# The scores of built-in detection.
.PHONY: web-score
web-score: ## the web attack detector beside the Core Rule Set, on attacks and on ordinary use of WordPress and MediaWiki; ATTACKS and POSTS choose earlier sets
	@$(MAKE) --no-print-directory debian DEBIAN="chromium"
	[ -d node/console/web/node_modules ] || (cd node/console/web && npm ci)
	cd deploy/webscore && CGO_ENABLED=0 go build -trimpath -o $(CURDIR)/.cache/web/webscore .
	CMS=$(CURDIR)/.cache/web deploy/webscore/record.sh .cache/web/webscore deploy/webscore/testdata/posts-$(or $(POSTS),2).txt .cache/web/recorded
	.cache/web/webscore deploy/webscore/testdata/attacks-$(or $(ATTACKS),4).tsv .cache/web/recorded/*.jsonl

.PHONY: scores
scores: build ## fail if a recorded attack that a release has reported is lost; RELEASE=0.7.0 records that release instead
	deploy/score/history.py bin/fengsui $(DATA_DIR) $(if $(RELEASE),--release $(RELEASE))
