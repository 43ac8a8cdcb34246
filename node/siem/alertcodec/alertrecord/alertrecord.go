// Package alertrecord turns alerts into records of the ledger.
package alertrecord

import (
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/alertcodec"
)

// Encode converts a detector's alert to a journal record, and returns the record's class, which sets its priority on
// the way to the parent site. The record has the two parts of [alertcodec.EncodeParts], so that a site which forwards
// it can leave out the parties.
func Encode(a *alert.Alert, origin identity.Site, node string, detected time.Time) (wire.Class, journal.Record, error) {
	detection, parties := alertcodec.EncodeParts(a, origin, node, detected)
	r := journal.Record{ID: a.ID, At: timeutil.ToNanos(a.Time), Level: ledgerLevel(a.Level()), Type: alertcodec.TypeAlert}
	r.Parts = []journal.Part{{Tag: journal.TagEvent, Data: detection}, {Tag: journal.TagParties, Data: parties}}
	return alertcodec.ClassOf(a.Level()), r, nil
}

// ledgerLevel converts an alert level, where 1 is the most severe as in GB/T 20986, to the scale of journal records in
// the ledger, where 4 is the most severe and 0 means none.
func ledgerLevel(l alert.Level) uint8 {
	if l < alert.Critical || l > alert.Low {
		return 0
	}
	return uint8(alert.Low + 1 - l)
}
