// Package user knows the people of a site: who they are, what their roles let them do, and how they prove that it is them.
//
// Accounts are a table of the ledger, so every node of the site knows them and a county logs its people in while it is cut off from above.
// What proves a person (verifiers of passwords, secrets of one-time codes) is sealed before it is proposed, like every secret in the ledger.
//
// It owns roles and rights (right.go, site_role.go), groups, the rules for logins (rules.go) and the second factors (factor.go, and a file for each kind).
// Others may vouch for a person: a directory (external.go) or a site above (visit.go). Logins go on without the site's majority (alone.go). It deliberately
// knows nothing of HTTP: node/api asks it.
//
// Concurrency: a Service may be used by any number of goroutines.
package user
