// Package archiver moves old records out of the ledger (the site's replicated state) into segment files, and reads them
// back. It works on runs. A run is a range of a journal's records, and is closed once it takes no more records.
//
// A closed run goes through the following steps, whose names are in parentheses. The leader writes the run's segment
// and proposes its digest (sealed). Every node fetches the segment, compares it with its own copy of the run, and
// confirms that it has the segment (held). Once a majority of voters holds the segment, the leader removes the records
// from the ledger (drop).
//
// The leader deletes a run when its retention has ended (expire). If the disk fills up before that, it deletes the
// least urgent runs (shed).
//
// This package only proposes these steps. Package cascade/journal decides whether a step is allowed when it applies the
// proposal.
//
// The batch format is defined in cascade/journal, the file format in federation/archive, and the transfer between nodes
// in archive/fetch.
//
// # Concurrency
//
// The method Manager.Run does all its work sequentially in the calling goroutine. The read methods are safe for
// concurrent use.
package archiver
