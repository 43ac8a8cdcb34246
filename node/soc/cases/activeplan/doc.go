// Package activeplan tracks the emergency plan (the rules for handling incidents) and the calendar of working days that
// are in force at a site. It also packs a plan into a self-contained form that can be attached to a case.
//
// Sites form a tree. Plans and calendars are policies: versioned documents that a site issues to the sites below it.
// The version from the nearest issuer is in force, provided that it respects the constraints of the plans above it. If
// none has been issued, the configured plan and the built-in calendar apply. Package node/soc/plan interprets plans.
//
// Concurrency: a Service is safe for concurrent use. An Edition, a plan together with its base plans, is immutable.
package activeplan
