// Package upgrade keeps the programs of one node side by side, runs the right one, and goes back when a new one does not prove itself.
//
// The installed program is never replaced: its package owns it. Programs from bundles lie in a directory of the node, with one small file that says
// which is current and which is on trial. Each step is one atomic write of that file, so an upgrade may be interrupted anywhere:
//
//	Stage     the program is unpacked; nothing refers to it yet
//	Begin     it is on trial; the node ends, and [Dir.Supervise] starts the new program as a child of the installed one
//	Confirm   the new program has found itself healthy, and is current
//	Fail      it has not, or ended, hung, or was interrupted too often, or lacks sources or rules: the one before runs again
//
// The way back lies in the installed program, so it also works for one that never reaches its first line. For the same reason the supervisor,
// and not the program on trial, compares the [Coverage] before and after.
//
// Whose turn it is and what healthy means is the business of node/site/rollingupgrade. The file PREVIOUS names the commit that the manual's example of
// mixed versions runs. It is not a release.
//
// Concurrency: the supervisor writes only while no node runs, and a node from one goroutine. State may be read at any time.
package upgrade
