// Package duty tracks who is on duty at a site, and keeps the duty log with its handover notes.
//
// A roster lists the shifts of a day and, for each post (duty role), the people who take it in rotation. Individual
// days are not stored: the holder of a post is computed from the roster in force, the swaps, the absences and the time.
// A roster therefore never runs out, and a new one leaves earlier days unchanged.
//
// An imported table that names people for specific dates is stored as rosters too. Each run of consecutive days becomes
// a roster whose rotation has one person for every day. It is followed by a roster that resumes the earlier rotation.
//
// The package sends no notifications; package notify does.
//
// # Concurrency
//
// A Service is safe for concurrent use.
package duty
