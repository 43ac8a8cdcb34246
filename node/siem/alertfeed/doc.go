// Package alertfeed hands the alerts of a site's ledger to the features that follow them.
//
// Each batch is decoded once, by whichever follower reaches it first, and stays in a window of the newest batches for
// the others. The ledger is the buffer: a follower that is slow or new reads it through the same code, and never makes
// another one wait.
//
// A [Follower] has a name and a checkpoint, from which its lag follows. Each read reports the gaps that it has passed.
// Where a checkpoint is stored is the follower's own affair, because it must agree with the follower's results.
//
// A Feed and its followers are safe for concurrent use.
package alertfeed
