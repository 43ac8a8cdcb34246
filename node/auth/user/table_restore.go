package user

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"fengsui/federation/ledger"
)

// RestoreTable is the table while a backup is restored. It reads KindRules as the order to leave account numbers out: the audit above knows those
// that were given after the backup as other people's. No node ever applies that command: the restored site starts from the snapshot behind it.
type RestoreTable struct{}

// SkipNumbersCommand is the body of that command.
func SkipNumbersCommand() []byte {
	body, _ := json.Marshal(settingCommand{AuditText: "account numbers skip ahead after a restore"}) // a text can be written
	return body
}

// Apply moves the last number on by 100, and by up to a quarter of what is free. The time decides how far, so that two restores of one backup differ.
func (RestoreTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	const gap = 100
	last := int64(decodeNumber(tx.Bucket().Get(keyLast)))
	if spread := (accountsMax - last - gap) / 4; spread > 0 {
		last += gap + max(c.At.UnixNano()/int64(100*time.Millisecond), 0)%spread
	}
	return nil, tx.Bucket().Put(keyLast, binary.BigEndian.AppendUint32(nil, uint32(last)))
}
