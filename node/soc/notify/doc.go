// Package notify delivers messages to people and records who was reached.
//
// Send turns a message into one Notice for each addressed party: a person, a unit or the duty room. A notice has
// rounds, which form its escalation chain: the next round starts if the notice is not confirmed in time. A round puts
// the notice into its recipients' inboxes and has a Delivery for each channel that the message's rule selects.
//
// All of this state is in the ledger, so messages are deduplicated by key and a new leader resumes the old leader's
// work. Only a delivery that was in flight during the change of leader is sent twice, under the same ID. A gateway's
// acceptance does not prove that a person saw the message, so only a person's confirmation ends the escalation.
//
// Concurrency: a Notifier is safe for concurrent use. Run must run only on the leader.
package notify
