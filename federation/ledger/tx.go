package ledger

import "go.etcd.io/bbolt"

// Tx is a table's transaction for one command. Through it the table writes its own bucket, reads those of other tables,
// queues follow-up commands and notifies watchers. The Tx and all data read from it are valid only while the command
// executes.
type Tx struct {
	own       *bbolt.Bucket
	followUps []Command
	topics    []string
}

// NewTx returns the Tx for one command. It is meant for the state machine and for tests.
func NewTx(own *bbolt.Bucket) *Tx { return &Tx{own: own} }

// Bucket returns the table's own bucket.
func (tx *Tx) Bucket() *bbolt.Bucket { return tx.own }

// Read returns another table's bucket, or nil if there is no such table. The bucket must not be modified; to change it,
// queue a command of that table with Then.
func (tx *Tx) Read(table string) *bbolt.Bucket { return tx.own.Tx().Bucket([]byte(table)) }

// Then queues a follow-up command, which runs right after the current command and atomically with it. Only Kind,
// Version and Body are taken from c. The follow-up inherits the current command's time and actor, and gets an ID
// derived from that command's ID. If it is refused, the whole command is refused and has no effect.
func (tx *Tx) Then(c Command) { tx.followUps = append(tx.followUps, c) }

// Wake notifies the watchers of a topic once this change is committed. Watchers of the whole table are always notified.
func (tx *Tx) Wake(topic string) { tx.topics = append(tx.topics, topic) }

// FollowUps returns the commands passed to Then.
func (tx *Tx) FollowUps() []Command { return tx.followUps }

// Topics returns the topics passed to Wake.
func (tx *Tx) Topics() []string { return tx.topics }
