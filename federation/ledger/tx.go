package ledger

import "go.etcd.io/bbolt"

// Tx is what a table has while it carries out one command: its own bucket to write,
// those of the other tables to read, and the ways to say what else must happen and whom
// it concerns. It and everything read from it die with the command.
type Tx struct {
	own       *bbolt.Bucket
	followUps []Command
	topics    []string
}

// NewTx returns the Tx of one command. The state machine makes it, and tests do.
func NewTx(own *bbolt.Bucket) *Tx { return &Tx{own: own} }

// Bucket is the table's own bucket.
func (tx *Tx) Bucket() *bbolt.Bucket { return tx.own }

// Read returns another table's bucket, to be read only: what must change there is a
// command of that table (see Then). It is nil when the state has no such table.
func (tx *Tx) Read(table string) *bbolt.Bucket { return tx.own.Tx().Bucket([]byte(table)) }

// Then has another command carried out right after this one, as a part of it: with its
// time and actor and an id derived from its own, of which only Kind, Version and Body
// are the table's to say. When it is refused, the whole command is, and nothing of it
// has happened.
func (tx *Tx) Then(c Command) { tx.followUps = append(tx.followUps, c) }

// Wake says whom this change concerns: those who watch the topic wake when it has been
// committed. Whoever watches the whole table wakes in any case.
func (tx *Tx) Wake(topic string) { tx.topics = append(tx.topics, topic) }

// FollowUps returns what Then was given.
func (tx *Tx) FollowUps() []Command { return tx.followUps }

// Topics returns what Wake was given.
func (tx *Tx) Topics() []string { return tx.topics }
