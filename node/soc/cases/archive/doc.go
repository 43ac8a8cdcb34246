// Package archive stores closed cases outside the replicated state, as encrypted records of the site's journal, which
// moves them into segment files.
//
// To list and find them, each node keeps a catalogue: a local index file derived from the journal. It is rebuilt when
// it is missing, damaged, or belongs to another journal. The [Vault] treats cases as opaque items.
//
// Concurrency: a Vault is safe for concurrent use.
package archive
