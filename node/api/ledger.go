package api

import "time"

// Balance is the reconciliation of one stream at this site: produced = delivered + shed + pending. A stream is the
// sequence of records of one class that one site, the origin, produced in one epoch. A site begins a new epoch when it
// must not continue its old streams, such as after a recovery.
type Balance struct {
	Origin   string `json:"origin"`
	Epoch    uint32 `json:"epoch"`
	Class    string `json:"class"`
	Produced uint64 `json:"produced"` // records known to this ledger
	Shed     uint64 `json:"shed"`     // dropped because of the quota
	// acknowledged by the parent; equals Produced at the top site, which has no parent
	Delivered uint64 `json:"delivered"`
	Written   uint64 `json:"written,omitempty" doc:"to a one-way link, which confirms nothing; counts in place of delivered"`
	Pending   uint64 `json:"pending"`
	// Signed is the sequence number up to which the origin has signed the stream, or 0 if no signature has arrived yet.
	Signed uint64 `json:"signed"`
	// Branches counts the unbroken runs of the stream's records that this site holds. It is normally 1. It is higher if
	// records are missing, or if the origin was started from an old copy of its data.
	Branches int `json:"strands"`
	// Disputed is the sequence number at which the hash chain that the origin signed differs from the chain stored
	// here, or 0 if the two agree.
	Disputed uint64 `json:"disputed,omitempty"`
	Halted   bool   `json:"halted,omitempty"` // no more records are accepted until an operator resumes the stream
}

// Receipt is a signed statement by a site above that it holds a stream up to a given record.
type Receipt struct {
	Origin  string    `json:"origin"`
	Epoch   uint32    `json:"epoch"`
	Class   string    `json:"class"`
	By      string    `json:"by"`
	Through uint64    `json:"through"` // covers this record and all earlier ones
	Head    string    `json:"head"`    // head of the stream's hash chain at that record
	At      time.Time `json:"at"`      // by the signer's clock
}

// ExportRequest requests a file of records with their proofs.
type ExportRequest struct {
	To       string    `json:"to"`                 // new file on the node's machine, absolute
	Origin   string    `json:"origin,omitempty"`   // "": all
	Class    string    `json:"class,omitempty"`    // "": all
	Since    time.Time `json:"since,omitzero"`     // by the time of receipt at this site
	Withhold bool      `json:"withhold,omitempty"` // omit identifying data: addresses, accounts, excerpts
	Reason   string    `json:"why"`                // written into the audit
}

// Export describes a written export file.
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
	OneWay  bool      `json:"one_way,omitempty" doc:"the link to the parent confirms nothing"`
	Streams []Balance `json:"lanes"`

	// Alerts adds up the streams of two classes: "alarm" holds the high and critical alerts, and "alert" the others.
	Alerts AlertTotal `json:"alerts"`
}

// AlertTotal is the reconciliation of all alerts in a ledger, over both classes and every origin.
type AlertTotal struct {
	Produced  uint64 `json:"produced"`
	Delivered uint64 `json:"delivered"`
	Written   uint64 `json:"written,omitempty"`
	Shed      uint64 `json:"shed"`
	Pending   uint64 `json:"pending"`
}

// Add adds a stream to the total if it is a stream of alerts.
func (t *AlertTotal) Add(stream Balance) {
	if stream.Class == "alert" || stream.Class == "alarm" {
		t.Produced += stream.Produced
		t.Delivered += stream.Delivered
		t.Written += stream.Written
		t.Shed += stream.Shed
		t.Pending += stream.Pending
	}
}

// HistoryStatus describes the archived history, which is stored in files outside the ledger.
type HistoryStatus struct {
	Segments uint64 `json:"segments"`
	Bytes    uint64 `json:"bytes"`
	Quota    uint64 `json:"quota_bytes"`
	// days that fit in the quota at the rate of the last 30 days; -1: too early to estimate
	Days int `json:"days"`
	// Waiting counts the ranges of records that are ready to be archived, but are still in the ledger.
	Waiting uint64 `json:"waiting"`
	Missing uint64 `json:"missing"`         // segments that this node still has to fetch
	Damaged int    `json:"damaged"`         // segments under repair
	Shed    uint64 `json:"shed"`            // records dropped for lack of space before their retention ended
	Alarm   string `json:"alarm,omitempty"` // warning that the archive is running out of space
	Error   string `json:"error,omitempty"`

	Parts []HistoryShare `json:"parts"` // usage by site, largest first
}

// HistoryShare is the archive space used by one child and its subtree, or by the site itself.
type HistoryShare struct {
	Site  string `json:"site"`
	Bytes uint64 `json:"bytes"`
	Share uint64 `json:"share_bytes"` // its allowance when space is short
	// the site was asked to pause its uploads, and is the next to lose archived records
	Waits bool `json:"waits"`
}

// BackupRequest requests a backup of the site.
type BackupRequest struct {
	To string `json:"to"` // absolute directory on the node's machine; "" = the directory of scheduled backups
}

// Backup describes a completed backup.
type Backup struct {
	ManifestPath string    `json:"note"` // the file that identifies the backup
	At           time.Time `json:"at"`
	Index        uint64    `json:"index"` // Raft index of the last entry in the state
	StateBytes   int64     `json:"state_bytes"`
	Segments     int       `json:"segments"` // total number of history segments
	Copied       int       `json:"copied"`   // segments copied by this backup; the others were already there

	Key              string `json:"key,omitempty"`     // fingerprint of the site key in the backup
	Scheduled        bool   `json:"planned,omitempty"` // stored in the configured backup directory
	UnverifiedReason string `json:"untried,omitempty"` // why no trial restore was made
	TrialLackedSpace bool   `json:"trial_lacked_space,omitempty"`
	IsOnDataDisk     bool   `json:"on_data_disk,omitempty" doc:"it would be lost with the node's data"`
	EventsMissing    string `json:"events_missing,omitempty"` // why a scheduled backup lacks logs or traffic events
}
