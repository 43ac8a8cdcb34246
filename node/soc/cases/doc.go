// Package cases runs incidents, tickets, warnings, key periods and registers by an emergency plan.
//
// A case is a list of events, which cascade/acts keeps and carries between sites. Everything else is computed: a course is the events of one case played by its
// plan (node/soc/plan/eval), and gives clocks, tasks, chains, forms and what may be entered next. No clock is stored. Each node keeps in memory the row and the
// next moment of every case in the ledger; the leader does what falls due, and notes that in the case.
//
//	request.go, picture.go   what callers say and see
//	event.go, course.go      what is stored, and how much of another site's word counts
//	open.go, enter.go        writing: entry.go reads an entry, allow.go and role.go say who may enter what
//	show.go                  reading: it draws on clock.go, form.go, offer.go, task.go and warning.go
//	index.go, run.go         next moments; chores.go says what falls due
//	warning.go, forward.go   who has confirmed; what goes on to units. command.go: who is in charge
//	period.go, autoticket.go exercises and summaries; tickets from alerts that nobody takes
//	share.go                 how much one unit or one county may have
//	archive.go               closed cases leave the ledger for the vault
//
// It leaves to others who holds a role (Directory), how people are reached (Config.Notify), and how a paper is printed and signed (Config.Sign).
//
// Concurrency: any goroutine may use an Engine. Events never change once they are read; a course belongs to one call.
package cases
