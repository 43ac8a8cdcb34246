// Package cases manages the cases that an emergency plan defines. There are five kinds: incidents, tickets, warnings,
// periods and registers. A period is a time of heightened protection, an exercise or a special check. A register is a
// list of records that a site must keep. A unit is an organisation that a site looks after.
//
// Cases are event-sourced. A case is a list of events, which cascade/acts stores and replicates between sites.
// Everything else is derived. A caseState replays the events of one case against its plan (node/soc/plan/eval). This
// yields the clocks (deadlines), tasks, approval chains and forms. It also yields the entries that are allowed next; an
// entry is a user's request to add an event. No clock is stored.
//
// For every case in the ledger, each node keeps two things in memory: its row in the list of cases, and its next due
// time. The leader runs the jobs that fall due, and records each completed job in its case.
//
// The files are organised as follows:
//
//   - request.go, view.go: request and response types.
//   - event.go, casestate.go: stored events, and which events of other sites are trusted.
//   - open.go, write.go: writing. entry.go parses an entry; allow.go and role.go authorize it.
//     role.go also says which roles lead an incident.
//   - show.go: reading. It uses clock.go, form.go, offer.go, task.go and warning.go.
//   - proposal.go: what the evidence suggests for a new incident.
//   - suggestions.go: values for an open incident's dialogs, forms and grading.
//   - author.go: who may approve a text, and approvals that were given on paper or by telephone.
//   - index.go, run.go: scheduling. jobs.go computes the jobs that are due.
//   - warning.go, forward.go: confirmations, and forwarding to units.
//   - site_ticket.go: tickets to a whole site, and the outcomes of their hosts.
//   - closing.go: what is still owed, waivers, retests and the seal.
//   - period.go: exercises and summaries.
//   - alerts.go: alert groups as steps of an attack.
//   - draft.go: tickets drafted from alerts.
//   - quota.go: quotas per unit and per county.
//   - archive.go: moves closed cases from the ledger to their archive, the vault.
//
// The caller supplies the holders of roles (Directory), the delivery of notices (Config.Notify), and the printing and
// signing of documents (Config.Sign).
//
// # Events that every plan has
//
// These events exist besides those of the plan. Each is followed by its fields.
//
//   - noted, decided, called: text.
//   - dismissed: outcome (false alarm, handed over with receiver, withdrawn), reason.
//   - alerts added, hop added: groups; or source, target, text. These form the attack path.
//   - member joined, member left: name, duty, office, phone; or a register and its record.
//   - task added: text, owner, until, needs (a prerequisite event or task).
//   - task done, task reopened: task.
//   - waived: duty, as show lists it, and reason. Not for the duty of an office above.
//   - paper approved: form, and the digest of the approved text.
//   - signed, receipted: event.
//   - corrected: event, reason, and the correct at, level, class or fact. Only for the site's own events, excluding
//     official documents and approvals.
//   - faulted: finding (false, withheld), reason. Only from a site above.
//   - reminded: to; by default, all who have not confirmed.
//   - public drafted, public cleared: the first has the text of a public statement, and the second is its approval by
//     another user.
//   - file withdrawn: sm3.
//   - users warned: text, sent to all people of the incident's unit, at most 10 times.
//   - vulnerability added: vulnerability. Each needs a passed retest that names it; the investigation report prints
//     these and the path.
//   - attackers named: text: an exercise's attacking addresses, hidden from sites below. Up to 200 of their alert
//     groups join the exercise.
//   - summarised: text, drafted from the period's statistics.
//
// # Events from other sites, and closing
//
// Events in another tier's role or from a site outside the case are ignored (fengsui_case_events_refused_total).
//
// Closing an incident asks about a contained host that has an open incident of its own, and leaves the groups that a
// colleague has.
//
// # Concurrency
//
// An Engine is safe for concurrent use. Events are immutable once read, and a caseState belongs to one call.
package cases
