package treeview

import (
	"math"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
)

// fileLinkNotes describes the links of files on the way to a site. Only the two ends of a link know about its files.
func fileLinkNotes(tr i18n.Printer, s api.TopologySite) []string {
	if s.Carrier != api.CarrierFiles && !s.Limits.ByFiles {
		return nil
	}
	notes := []string{tr.Sprintf("by files")}
	l := s.Files
	if s.Limits.OneWay || (l != nil && l.OneWay) {
		notes[0] = tr.Sprintf("by files, one-way")
	} else if s.Limits.Delay > time.Hour {
		notes[0] = tr.Sprintf("by files, within %d hours", int(math.Ceil(s.Limits.Delay.Hours())))
	}
	if l == nil {
		return notes
	}
	last := l.Received
	if l.Parent && l.OneWay {
		last = l.Written
	}
	if !last.IsZero() {
		notes = append(notes, tr.Sprintf("last file %s", beijing.Format(last, "01-02 15:04:05")))
	}
	if l.MissingRecords > 0 {
		notes = append(notes, tr.Sprintf("%d records missing", l.MissingRecords))
	} else if len(l.Missing) > 0 {
		notes = append(notes, tr.Sprintf("data missing"))
	}
	return notes
}
