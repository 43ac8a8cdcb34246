// Package dashboard counts a site's alerts for the console's home page. It counts them by hour, day, level and
// originating site over 30 days, and finds the most frequent values in the last hour.
//
// The hours and days come from the daily totals. Each node counts the last hour from the ledger (the site's replicated
// state), by minute and in memory. It does so on request, so a node whose dashboard is not viewed does no work. Alerts
// count at the time when they happened, not when they arrived, so alerts that a child site sends after an outage fill
// the hours of the outage.
//
// A Service is safe for concurrent use.
package dashboard
