// Package activeplan tracks the emergency plan and the calendar that are in force at a site, and packs a plan so that
// it can be attached to a case.
//
// Both are issued down the tree like any policy. The version from the nearest issuer is in force, provided that it
// respects the constraints of the plans above it. If none has been issued, the configured plan and the built-in
// calendar apply. Package node/soc/plan interprets the plans.
//
// Concurrency: a Service is safe for concurrent use, and an Edition is immutable.
package activeplan
