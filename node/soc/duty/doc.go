// Package duty tracks who is on duty at a site, and keeps the duty log with its handover notes.
//
// A roster lists the shifts of a day and, for each post, the people who take it in rotation. Individual days are not
// stored: the holder of a post follows from the roster in force, the swaps, absences and the time. A roster therefore
// never runs out, and a new one leaves earlier days unchanged.
//
// A table of dates is stored as rosters too: one for each run of days, with a person for every day, followed by one
// that resumes the earlier plan.
//
// The package sends no notifications; package notify does.
//
// # Concurrency
//
// A Service is safe for concurrent use.
package duty
