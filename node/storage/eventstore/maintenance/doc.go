// Package maintenance verifies, repairs, backs up, restores and migrates the data files of the event store's engine.
//
// The engine keeps one partition directory per UTC day. A day consists of parts, which are immutable once written; the
// engine occasionally merges several into a new one:
//
//	DIR/data/partitions/20261217/{datadb,indexdb}/parts.json     names of the parts
//	DIR/data/partitions/20261217/{datadb,indexdb}/NAME/…         a part
//	DIR/manifests/20261217                                       the digests of a finished day's parts, signed by the node
//	DIR/sources/{self,20261217}                                  the random ID of this storage, and the IDs of those that a day was restored from
//	DIR/quarantine/20261217-NAME                                 a damaged part
//
// A backup holds each part as one encrypted file, and for each day an index that lists the parts and is written last.
// Backups are therefore incremental, and every day that has an index can be restored. Reading a backup needs the site's
// data key, which is in the site's own backup (node backup).
//
// The package does not start engines, and reads events only to move them to a cluster.
//
// Concurrency: only one call at a time may modify a storage.
package maintenance
