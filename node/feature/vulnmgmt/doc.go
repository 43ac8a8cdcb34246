// Package vulnmgmt manages the vulnerabilities of a site, and shows those of the sites below.
//
// A survey is a set of findings from one source, such as a scanner. A source report holds one source's latest findings
// for one host. It stays at the site, because its evidence may contain anything that a machine answered. A host record
// merges all source reports for a host, matched against the catalogue and annotated with users' decisions. Host records
// are replicated upward. Every node holds all of them in memory and ranks them per query, so new EPSS scores or a
// change in the directory rewrite nothing.
//
//	survey.go, hostrecord.go   surveys to source reports, source reports to host records
//	index.go, ranking.go       host records in memory, and their ranking by asset context
//	list.go, show.go           queries
//	decide.go, ticket.go       users' decisions; tickets, and the retests that close them
//	catalog.go, run.go         catalogue policies; the leader's background work
//
// A Service is safe for concurrent use. A Host is immutable.
package vulnmgmt
