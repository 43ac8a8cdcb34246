// Package eval evaluates an emergency plan against the events of a case. It derives the level, the open and missed
// deadlines and the next approval step, and decides whether a new event is allowed.
//
// All results are computed from the plan, the calendar, the events and the time. No deadline is stored, so none can be
// wrong, be lost with a machine, or differ between a county and its city. The order in which events arrive does not
// matter. The package does not read the system clock, the disk or the time zone database.
//
// Concurrency: Derive and Refuse do not modify their arguments or any shared state.
package eval
