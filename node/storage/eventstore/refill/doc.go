// Package refill checks that storage nodes still hold the events that they acknowledged, and resends those that they
// have lost.
//
// Each node counts its own events per hour, as package counts does. A copy (replica) of the store becomes suspect if it
// has fewer events than the recorded counts or the other copy, or if its storage node was emptied, rolled back or
// removed. A suspect copy gets its missing events from the other copy, and then from the journal. Events that neither
// has are recorded as lost.
//
// No event is stored twice, because each has one writer at a time: the [eventstore.Pump] until the event is settled,
// and after that this package on the node that received it. The events of a node that has left the site are handled by
// the member with the lowest name.
//
// Concurrency: Run blocks, and only one call of it may be active. The other methods may be called from any goroutine.
package refill
