// Package hunt searches a node's event store for past occurrences of indicators (retro-hunting).
//
// The store groups and counts events by the fields in which indicators can occur. The caller evaluates each group as it
// would a live event, so that past and present events are matched by the same code. For a few values, the query names
// them and the store uses its indexes. For many values, the store returns every group, a week at a time, which costs
// the same for ten thousand indicators as for ten million.
package hunt
