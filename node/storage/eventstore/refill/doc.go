// Package refill checks that storage nodes still hold the events that they acknowledged, and resends those that they
// have lost.
//
// Each node counts the events that it received in each hour; see package counts. The event store has up to two copies
// (replicas). A copy becomes suspect if it has fewer events than the recorded counts or than the other copy. It also
// becomes suspect if its storage node was emptied, rolled back or removed. A suspect copy gets its missing events from
// the other copy, and then from the journal, which is the node's local log of recent events. Events that neither has
// are recorded as lost.
//
// No event is stored twice, because only one writer is responsible for it at a time. At first that writer is the
// [eventstore.Pump], which delivers the journal to the store. Once the event is settled, that is, on the disks of the
// copy, the Pump never sends it again. From then on only this package resends it, on the node that received the event.
// The events of a node that has left the site are handled by the member with the lowest name.
//
// Concurrency: Run blocks, and only one call of it may be active. The other methods may be called from any goroutine.
package refill
