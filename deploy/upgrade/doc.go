// Package upgrade keeps several versions of a node's program side by side, runs the right one, and rolls back if a new
// version fails its trial.
//
// The installed program is never replaced, because the package manager owns it. Programs from bundles are stored in a
// directory of the node, with a small state file that records which is current and which is on trial. Each step is one
// atomic write of that file, so an upgrade may be interrupted at any point:
//
//	Stage     the program is unpacked; nothing refers to it yet
//	Begin     it is on trial; the node exits, and [Dir.Supervise] starts the new program as a child of the installed one
//	Confirm   the new program has passed its own health checks, and becomes current
//	Fail      it is unhealthy, exited, hung, was interrupted too often, or lacks sources or rules; the previous one runs again
//
// The installed program acts as the supervisor of the program on trial. The supervisor performs the rollback, so a
// rollback works even if the new program cannot start at all. The supervisor also compares the node's [Coverage] (the
// sources that it monitors and the rules that it applies) before and after the upgrade.
//
// Package node/site/rollingupgrade decides which node upgrades next and what counts as healthy.
//
// Concurrency: the supervisor writes only while no node runs, and a node writes from one goroutine. State may be read
// at any time.
package upgrade
