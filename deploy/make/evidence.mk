.PHONY: e2e-evidence
e2e-evidence: build ## an alert's request and response in Chromium, with ET Open and captures of the test data; SCREENS=docs/screens writes the picture
	@$(MAKE) --no-print-directory debian DEBIAN="chromium fonts-noto-cjk iproute2"
	node node/console/web/e2e/evidence.mjs bin/fengsui $(DATA_DIR) $(SCREENS)
