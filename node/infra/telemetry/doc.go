// Package telemetry provides a node's log, metrics and health checks.
//
// [NewLogger] creates the process's single *slog.Logger. It redacts attributes by name (token, key, passphrase, src_ip,
// …) and by pattern (enrolment tokens, PEM blocks), because logs leave the machine more easily than other data.
//
// Components expose plain counters and do not depend on Prometheus. Each registers a read function with [Registry],
// which renders the metrics on request. Read functions run on the scraping goroutine, so they must be fast and safe to
// call concurrently with updates.
//
// [Health] runs all registered checks concurrently, each with a deadline, so that a hung component is reported instead
// of blocking the report.
//
// [Server] serves /metrics and /healthz over plain HTTP if the configuration enables it. It has no authentication: it
// shows only counts and states, never records, and listens on loopback by default.
package telemetry
