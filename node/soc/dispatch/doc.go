// Package dispatch combines three services of a site: the directory of organisations, people and assets, the duty
// roster, and the notifier. Its background tasks notify the staff on duty of serious alerts, report gaps in the roster,
// send directory changes to the sites above, and keep the sensor informed of who owns each address. It also provides
// directory lookups and messaging for cases, and assembles the data for the console pages of the three services.
//
// The tasks keep no essential state in memory. Each reads the ledger (the site's replicated store) and does the
// outstanding work, so any node that becomes leader can continue them.
//
// Concurrency: a Service is safe for concurrent use.
package dispatch
