// Package hunt lets a node search its own event store for new indicators.
//
// Package past searches for the values, through [NewQuery]. A feed may have more values than a query can name. [Sweep]
// then lists every value that the events have, which costs the same for ten thousand indicators as for ten million, and
// only those that occur are searched.
package hunt
