package user

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"fengsui/federation/ledger"
)

// RestoreTable replaces Table while a backup is restored. It treats KindRules as a command to skip account numbers.
// Numbers that were assigned after the backup must not be reused, because the audit trail at the sites above already
// attributes them to other users. No running node ever applies that command, because the restored site starts from a
// snapshot taken after it.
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
	if spread := (accountsMax - last - gap) / 4; spread > 0 {
		last += gap + max(c.At.UnixNano()/int64(100*time.Millisecond), 0)%spread
	}
	return nil, tx.Bucket().Put(keyLastNumber, binary.BigEndian.AppendUint32(nil, uint32(last)))
}
