package user

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"fengsui/federation/ledger"
)

// RestoreTable is used in place of Table, the state machine of user accounts, while a backup is restored. It applies a
// single command, which skips a range of account numbers. Numbers that were assigned after the backup must not be
// reused, because the audit trail at the sites above already attributes them to other users.
//
// The command is sent with the kind KindRules, which Table would interpret differently. That is safe, because the
// restored site starts from a snapshot taken after the command, so no running node ever applies it.
type RestoreTable struct{}

// SkipNumbersCommand returns the body of the command that RestoreTable applies.
func SkipNumbersCommand() []byte {
	// cannot fail for a string
	body, _ := json.Marshal(settingCommand{AuditText: "account numbers skip ahead after a restore"})
	return body
}

// Apply advances the last account number by 100 plus up to a quarter of the free numbers. The amount depends on the
// time, so that two restores of one backup differ.
func (RestoreTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	const gap = 100
	last := int64(decodeNumber(tx.Bucket().Get(keyLastNumber)))
	// The command's time, in tenths of a second, selects the extra amount. If too few numbers are free, none are
	// skipped.
	if spread := (accountsMax - last - gap) / 4; spread > 0 {
		last += gap + max(c.At.UnixNano()/int64(100*time.Millisecond), 0)%spread
	}
	return nil, tx.Bucket().Put(keyLastNumber, binary.BigEndian.AppendUint32(nil, uint32(last)))
}
