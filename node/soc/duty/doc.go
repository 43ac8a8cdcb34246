// Package duty knows who is on duty at a site, and keeps what one shift tells the next.
//
// A roster names the shifts of a day, and for each post the people who take it in turn. No day is stored: who is on follows from the roster in force, the swaps,
// who is away, and the time. So a roster never runs out, and a new one leaves the days before it as they were.
//
// A table of dates is stored as such rosters too: one for each run of days, with a person for every day, and one after it that resumes the earlier plan.
//
// It calls nobody: package notify does.
//
// Concurrency: a Service may be used by any number of goroutines.
package duty
