.PHONY: bench-units
OTHER_ALERTS ?= 150000
bench-units: ## time the alert page of a unit with 500 assets beside 150 000 alerts of other units (OTHER_ALERTS)
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkUnitAlerts$$' -benchtime 50x -timeout 20m ./node/internal/integration -args -other-alerts $(OTHER_ALERTS)
