// Package dashboard counts a site's alerts for its home page: by hour, day, level and origin over 30 days, and the most
// frequent values in the last hour.
//
// The counts are an in-memory cache of the ledger at each node. They are updated on request, so a node whose dashboard
// is not viewed does no work. Alerts count at the time when they happened, not when they arrived, so alerts that a
// county sends after an outage fill the hours of the outage.
//
// A Service is safe for concurrent use.
package dashboard
