package api

import "time"

// Balance is the ledger account of one origin and class at this site: produced = delivered + shed + pending.
type Balance struct {
	Origin    string `json:"origin"`
	Epoch     uint32 `json:"epoch"`
	Class     string `json:"class"`
	Produced  uint64 `json:"produced"`  // records known to this ledger
	Shed      uint64 `json:"shed"`      // given up under the quota
	Delivered uint64 `json:"delivered"` // acknowledged by the parent; equals Produced at the root, which delivers to nobody
	Pending   uint64 `json:"pending"`
	Signed    uint64 `json:"signed"`             // the origin has signed for everything up to this record; 0: nothing signed has come yet
	Branches  int    `json:"strands"`            // unbroken stretches held here: 1, unless something is missing or the lane has lived twice
	Disputed  uint64 `json:"disputed,omitempty"` // record at which the origin signed another head than the one here; 0: none
	Halted    bool   `json:"halted,omitempty"`   // nothing more is taken until a person has looked
}

// Receipt is the signed word of a site above that it has a lane up to a record.
type Receipt struct {
	Origin  string    `json:"origin"`
	Epoch   uint32    `json:"epoch"`
	Class   string    `json:"class"`
	By      string    `json:"by"`
	Through uint64    `json:"through"` // the last record it covers, with everything before
	Head    string    `json:"head"`    // of the lane's chain there
	At      time.Time `json:"at"`      // by the signer's clock
}

// ExportRequest asks for records with their proofs, in a file.
type ExportRequest struct {
	To       string    `json:"to"`                 // new file on the node's machine, absolute
	Origin   string    `json:"origin,omitempty"`   // "": all
	Class    string    `json:"class,omitempty"`    // "": all
	Since    time.Time `json:"since,omitzero"`     // received here
	Withhold bool      `json:"withhold,omitempty"` // keep back whom it happened to: addresses, accounts, excerpts
	Reason   string    `json:"why"`                // written into the audit
}

// Export tells what was written.
type Export struct {
	File    string `json:"file"`
	Streams int    `json:"lanes"`
	Records uint64 `json:"records"`
	Bytes   int64  `json:"bytes"`
}

// Balances is the answer of RouteBalance.
type Balances struct {
	Site    string    `json:"site"`
	Root    bool      `json:"root"` // this site has no parent
	Streams []Balance `json:"lanes"`

	Alerts AlertTotal `json:"alerts"` // the classes alert and alarm together
}

// HistoryStatus tells of closed history, which lies in files outside the ledger.
type HistoryStatus struct {
	Segments uint64 `json:"segments"`
	Bytes    uint64 `json:"bytes"`
	Quota    uint64 `json:"quota_bytes"`
	Days     int    `json:"days"` // that fit at the pace of the last 30 days; -1: too early to tell
	Waiting  uint64 `json:"waiting"`
	Missing  uint64 `json:"missing"` // this node still has to fetch
	Damaged  int    `json:"damaged"` // being mended
	Shed     uint64 `json:"shed"`    // records given up for room that would still be kept
	Alarm    string `json:"alarm,omitempty"`
	Error    string `json:"error,omitempty"`

	Parts []HistoryShare `json:"parts"` // who has how much of it, the most first
}

// HistoryShare is what one child with all below it has in the archive, or the site itself.
type HistoryShare struct {
	Site  string `json:"site"`
	Bytes uint64 `json:"bytes"`
	Share uint64 `json:"share_bytes"` // what it may have when there is no room for all
	Waits bool   `json:"waits"`       // it was told to wait with its records: next, its own give way
}

// BackupRequest asks for a copy of the site.
type BackupRequest struct {
	To string `json:"to"` // directory on the node's machine, absolute; "" = where planned backups go
}

// Backup tells what was copied.
type Backup struct {
	Note       string    `json:"note"` // file that names the copy
	At         time.Time `json:"at"`
	Index      uint64    `json:"index"` // of the last entry in the state
	StateBytes int64     `json:"state_bytes"`
	Segments   int       `json:"segments"` // of the history, in all
	Copied     int       `json:"copied"`   // now; the others were there from before

	Key              string `json:"key,omitempty"`     // fingerprint of the site's key in it
	Planned          bool   `json:"planned,omitempty"` // it lies where the configuration says
	UnverifiedReason string `json:"untried,omitempty"` // why it was not restored on trial
}
