// Package assets maintains a site's asset inventory: the discovered machines (analyze/asset), joined with the
// registered ones (directory).
//
// A [Service] receives sightings of machines from traffic, scans, clouds and agents. It keeps the machines in the
// observation store (package lwwstore), and replicates them to the sites above without their host names. Every change
// becomes an event, and also an alert if it needs attention. Scans are requested through the ledger, the site's
// replicated state, and are run by the leader node under the authorisations of package scanpermit.
//
// A machine and a directory entry form one row of the inventory if the entry has one of the machine's addresses, or a
// former address that no other machine has taken. A machine without an entry is listed as a shadow asset if it offers
// any service, and otherwise as unknown. Claiming a machine registers it in the directory.
//
// [Hosts] resolves an address or a name to the host that had it at a given time (analyze/hostmap).
//
// Concurrency: a Service is safe for concurrent use.
package assets
