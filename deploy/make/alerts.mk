.PHONY: bench-alerts
bench-alerts: ## time each order and grouping of 100 000 alert groups through HTTP
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAlertList$$' -benchtime 20x -timeout 20m ./node/internal/integration

.PHONY: bench-compromised
bench-compromised: ## time the list of compromised hosts and a host's page through HTTP, with 100 000 hosts and a million alerts
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkCompromisedHosts$$' -benchtime 20x -timeout 30m -v ./node/internal/integration

.PHONY: bench-province
bench-province: ## time the pages, a report, a restart and a backup of a province after half a year; PERCENT=10 of 50 million alerts, KEEP=dir, ONLY=report
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAgedProvince$$' -benchtime 1x -timeout 6h -v ./node/internal/integration \
		$(addprefix -province-percent ,$(PERCENT)) $(addprefix -province-dir ,$(abspath $(KEEP))) $(addprefix -province-only-,$(ONLY))

.PHONY: bench-county-report
bench-county-report: ## time the monthly report of a county with 145 002 attackers, and check that the node stays under 1 GB
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkBusyCounty$$' -benchtime 3x -timeout 30m -v ./node/internal/integration
