package api

import "time"

// EventsStatus reports on the flow of events from intake to the event store. Accepted events are first written to the
// journal, a log on this node's disk, from which they are delivered to the store.
type EventsStatus struct {
	Taken uint64 `json:"taken"` // events accepted into the journal since its creation
	// bytes of the journal that must be kept until the store has their events
	Bytes    int64 `json:"journal_bytes"`
	BytesMax int64 `json:"journal_bytes_max"`
	// events dropped for lack of space since the node started, by kind
	Shed    map[string]uint64 `json:"shed,omitempty"`
	Error   string            `json:"error,omitempty"` // why the journal is not accepting events
	Classes []EventAccount    `json:"classes"`         // empty when this node has no store

	Copies *LogCopyStatus `json:"log_copies,omitempty"` // set only in a site of several nodes

	BackedUp      time.Time `json:"backed_up,omitzero" doc:"when the last whole copy since the node's start began"`
	BackupMissing string    `json:"backup_missing,omitempty" doc:"why the scheduled backup lacks logs or traffic events"`
}

// EventAccount accounts for every event of one class that the journal has accepted. Balanced reports whether taken =
// stored + waiting + refused + missed + lost.
type EventAccount struct {
	Class   string `json:"class"` // events, logs, alerts
	Taken   uint64 `json:"taken"`
	Stored  uint64 `json:"stored"`
	Waiting uint64 `json:"waiting"`
	Refused uint64 `json:"refused"`        // permanently rejected by the store
	Missed  uint64 `json:"missed"`         // lost from the journal through disk damage
	Lost    uint64 `json:"lost,omitempty"` // lost by the store after it accepted them
	// when the Lost events were lost; empty once an operator has acknowledged the loss
	Loss     string `json:"loss,omitempty"`
	Balanced bool   `json:"balanced"`
	Days     int    `json:"days"`            // retention period
	Starts   uint64 `json:"starts"`          // number of starts of the store's engine
	Error    string `json:"error,omitempty"` // why events are waiting
}

// FileLoss is a damaged file of a node's data directory. Kind is the category of its content, such as keys or settings.
// Lost and Remedy are texts in Chinese and English.
type FileLoss struct {
	File    string    `json:"file" doc:"below the data directory"`
	Kind    string    `json:"kind"`
	Problem string    `json:"problem" doc:"deleted, cut, changed or unreadable"`
	Found   time.Time `json:"found"`
	// MovedTo is the path to which the damaged file was moved.
	MovedTo string `json:"aside,omitempty" doc:"where the damaged file is kept"`
	// Refilled is when the file's data was recovered.
	Refilled time.Time `json:"refilled,omitzero" doc:"absent while the data is still lost"`
	More     int       `json:"more,omitempty" doc:"further files of this kind that are not listed"`
	Lost     Wording   `json:"lost" doc:"what the file held"`
	Remedy   Wording   `json:"remedy"`
}

// LossAcknowledgement names the losses that an operator accepts.
type LossAcknowledgement struct {
	Files []string `json:"files,omitempty" maxItems:"1000"`
	All   bool     `json:"all,omitempty"`
}

// LogCopyStatus reports whether this node's logs have a copy on another node.
type LogCopyStatus struct {
	Waiting  uint64 `json:"waiting"`       // logs accepted since the node started that have no copy yet
	Backlog  int64  `json:"backlog_bytes"` // bytes of earlier logs that are being copied again
	Uncopied uint64 `json:"uncopied"`      // logs that left the journal before they could be copied
	// files that were fetched from other nodes, and whose logs are not yet in the store
	Restoring int    `json:"restoring_files"`
	Bytes     int64  `json:"bytes"`           // bytes on this node's disk, for its own logs and those of other nodes
	Error     string `json:"error,omitempty"` // the error that degrades health
}
