package api

import "time"

// PlacedAlert is an alert that is stored in this site's ledger. It adds when the alert was committed at the site that
// raised it, and whether it has been delivered to this site's parent.
type PlacedAlert struct {
	Alert
	Committed time.Time `json:"committed" doc:"origin's clock when its ledger took it"`
	Delivered bool      `json:"delivered" doc:"the parent of this site is known to hold it"`
	Written   bool      `json:"written,omitempty" doc:"to a one-way link, which confirms nothing"`
}

// AlertEvidence is the evidence stored by the node that raised an alert.
type AlertEvidence struct {
	// Rule is the current text of the rule on that node.
	Rule    string        `json:"rule,omitempty" doc:"as it is written there now"`
	Hits    []EvidenceHit `json:"hits,omitempty" doc:"where the rule matches when it is tried on the packets again"`
	Capture []byte        `json:"capture,omitempty" doc:"the packets, as pcapng"`
	Packets [2]uint64     `json:"packets" doc:"in the capture: from the client, from the server"`
	// Bytes is the size of those packets on the wire, per direction.
	Bytes [2]uint64     `json:"bytes" doc:"the same, on the wire"`
	Span  time.Duration `json:"span_ns"` // from the first packet to the last
	// Events are the events that caused the alert, with personal data masked as in any query result of that site.
	Events []Event `json:"events,omitempty" doc:"that the alert rests on, masked as in any answer of that site"`
}

// EvidenceHit holds the bytes that one option of a rule matched. Data is an excerpt around the match that begins at
// Offset in the buffer. From and To locate the match within Data.
type EvidenceHit struct {
	Option string `json:"option"`
	Buffer string `json:"buffer"`
	Data   []byte `json:"data" doc:"round the match"`
	Offset int    `json:"offset" doc:"of data in the buffer"`
	From   int    `json:"from" doc:"the match, in data"`
	To     int    `json:"to"`
}

// LabelEvidence is the metadata that names the file of an alert's packets.
const LabelEvidence = "evidence"

// EvidenceStatus reports on the stored packet captures of alerts. Displaced counts the files that were removed although
// an open alert group or an incident protected them.
type EvidenceStatus struct {
	Files   uint64 `json:"files"` // currently stored
	Bytes   uint64 `json:"bytes"`
	Written uint64 `json:"written"`
	Removed uint64 `json:"removed"` // files removed to free space
	// NotKept counts the captures that were never stored, because of a lack of space, too many captures at once, or a
	// disk error.
	NotKept uint64 `json:"not_kept"`
	Error   string `json:"error,omitempty"`

	FilesMax  uint64          `json:"files_max,omitempty"`
	BytesMax  uint64          `json:"bytes_max,omitempty"`
	Displaced uint64          `json:"displaced,omitempty" doc:"removed files that an open alert group or an incident protected"`
	Oldest    time.Time       `json:"oldest,omitzero"`
	Levels    []EvidenceReach `json:"levels,omitempty"`
}

// EvidenceReach reports how far back the evidence for one alert level goes. RemovedUpTo is the time of the newest file
// that was removed, or zero if none was.
type EvidenceReach struct {
	Level       string    `json:"level" enum:"critical,high,medium,low"`
	Files       uint64    `json:"files"`
	Oldest      time.Time `json:"oldest,omitzero"`
	RemovedUpTo time.Time `json:"removed_up_to,omitzero" doc:"no later file was removed; absent when none was"`
}
