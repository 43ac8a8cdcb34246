// Package dispatch combines a site's directory, duty roster and notifier, and runs their background tasks: it calls the
// duty room about serious alerts, reports gaps in the roster, files the directory with the sites above, and keeps the
// sensor's address ownership data up to date. It also provides directory lookups and messaging for cases, and assembles
// the data for the console pages of the three services.
//
// The tasks keep no essential state in memory. Each reads the ledger and does the outstanding work, so any node that
// becomes leader can continue them.
//
// Concurrency: a Service is safe for concurrent use.
package dispatch
