.PHONY: bench-alerts
bench-alerts: ## time each order and grouping of 100 000 alert groups through HTTP
	$(AS_SHIPPED) -run '^$$' -bench '^BenchmarkAlertList$$' -benchtime 20x -timeout 20m ./node/internal/integration
