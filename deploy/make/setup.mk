.PHONY: e2e-first-alert
e2e-first-alert: build ## from an empty folder to an alert on live traffic, by one command and Chromium, in a network namespace
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables"
	node node/console/web/e2e/first-alert.mjs bin/fengsui
	node node/console/web/e2e/small-console.mjs bin/fengsui
	node node/console/web/e2e/exceptions.mjs bin/fengsui

.PHONY: e2e-officer-day
e2e-officer-day: build ## the day of a site's only officer in Chromium, with real nftables, in a network namespace
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2 nftables"
	node node/console/web/e2e/officer-day.mjs bin/fengsui

.PHONY: e2e-hunting
e2e-hunting: build ## from a search to a rule that fires at a county, in Chromium against the demo
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk"
	node node/console/web/e2e/run.mjs hunting
