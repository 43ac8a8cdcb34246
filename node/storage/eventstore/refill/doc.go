// Package refill checks that storage nodes hold what they have acknowledged, and sends again what they have lost.
//
// Each node counts its own events by the hour, as package counts does. A copy that has fewer than the record or than the other copy becomes suspect, as does
// one whose storage node was emptied, rolled back or removed. A suspect copy gets its missing events from the other copy, and then from the journal. Events
// that neither has are recorded as lost.
//
// No event is stored twice, because each has one writer at a time: the pump until the event is settled, and after that this package on the node that took
// it. The events of a node that has left the site belong to the member with the lowest name.
//
// Concurrency: Run blocks, and is called once at a time. The other methods may be called from any goroutine.
package refill
