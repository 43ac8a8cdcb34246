// Package backup copies a running site to a directory, and reads such a copy when all machines of the site are lost.
//
// A backup consists of a snapshot of the site's replicated ledger (the state), the archive segments that the state
// refers to, and the site's secrets, encrypted to the recovery key. The directory is itself an archive, so a second
// backup into it copies only the missing segments. Each backup has its own manifest ([Manifest]) and state:
//
//	DIR/20261217T083000Z.backup   the manifest: JSON, a newline, the site's signature over the JSON in base64
//	DIR/20261217T083000Z.state    a snapshot of the state
//	DIR/segments/…                as in a node's archive/
//	DIR/chunks/…                  data outside the ledger (package nodefiles), and its list
//
// The manifest is written last, atomically, and after everything that it names is on disk, so every backup with a
// manifest can be restored. Without the recovery key, only site names, counts and times can be read.
//
// A [Manager] makes scheduled backups and verifies each with a trial restore. A site that has only one machine sends
// its backups to the [Store] of its parent. It uses [Ask] to get data back from that store.
//
// A restored site numbers its records in a new sequence, called an epoch. Package node chooses that epoch; this package
// does not.
//
// Only one call of [Take] at a time may write into a directory.
package backup
