// Package cases manages incidents, tickets, warnings, key periods and registers according to an emergency plan.
//
// Cases are event-sourced. A case is a list of events, which cascade/acts stores and replicates between sites.
// Everything else is derived: a caseState replays the events of one case against its plan (node/soc/plan/eval), and
// yields the clocks (deadlines), tasks, approval chains, forms and the entries that are allowed next. No clock is
// stored. Each node keeps in memory the list row and the next due time of every case in the ledger. The leader runs the
// jobs that fall due, and records that in the case.
//
//	request.go, view.go       request and response types
//	event.go, casestate.go    stored events, and which events of other sites are trusted
//	open.go, write.go         writing: entry.go parses an entry, allow.go and role.go authorize it
//	show.go                   reading: uses clock.go, form.go, offer.go, task.go and warning.go
//	index.go, run.go          scheduling; jobs.go computes the jobs that are due
//	warning.go, forward.go    confirmations, and forwarding to units; incharge.go: the body in charge
//	period.go, autoticket.go  exercises and summaries; tickets drafted from unclaimed alerts
//	quota.go                  quotas per unit and per county
//	archive.go                moves closed cases from the ledger to the vault
//
// The caller supplies the holders of roles (Directory), the delivery of notices (Config.Notify), and the printing and
// signing of documents (Config.Sign).
//
// # Concurrency
//
// An Engine is safe for concurrent use. Events are immutable once read, and a caseState belongs to one call.
package cases
