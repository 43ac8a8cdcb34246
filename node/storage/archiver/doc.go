// Package archiver moves closed runs (ranges of a journal's records) out of the ledger's state into segment files, and
// reads them back.
//
// The leader writes the segment of a closed run and proposes its digest (sealed). Every node fetches the segment,
// compares it with its own copy of the run, and confirms it (held). Once a majority of voters holds the segment, the
// leader removes the records from the state (drop). Later it deletes runs whose retention has ended (expire) and, if
// the disk fills up before that, the least urgent runs (shed). This package only proposes these steps; cascade/journal
// decides in Apply which are allowed.
//
// The batch format is defined in cascade/journal, the file format in federation/archive, and the transfer between nodes
// in archive/fetch.
//
// # Concurrency
//
// Run does all its work sequentially in the calling goroutine. The read methods are safe for concurrent use.
package archiver
