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
//	DIR/store/…                   logs and traffic events (package eventbackup), which no manifest names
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
// # Who can change what unnoticed
//
// The site signs the manifest, which has the digests of the state and of the list of chunks. The state has the digests
// of the segments. So without the site's key nobody can change any of them, and a missing or damaged segment costs only
// its own records. Whoever can write the directory can remove the newest backups, so that an older one is restored.
//
// The key that verifies a manifest is among the secrets in it. Whoever knows the public half of the recovery key can
// therefore replace the whole backup by one of a site of their own making, with the same code. It has none of the real
// records, and the other sites do not accept its key. For a site without a parent or children, only a comparison of the
// root's fingerprint reveals it.
//
// Only one call of [Take] at a time may write into a directory.
package backup
