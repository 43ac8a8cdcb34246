package api

import "time"

// EventsStatus tells how events come from where they are taken to the store.
type EventsStatus struct {
	Taken    uint64            `json:"taken"`         // into the journal, since it began
	Bytes    int64             `json:"journal_bytes"` // that the store still needs
	BytesMax int64             `json:"journal_bytes_max"`
	Shed     map[string]uint64 `json:"shed,omitempty"`  // given up since the start, by kind: there was no room
	Error    string            `json:"error,omitempty"` // why the journal takes nothing now
	Classes  []EventAccount    `json:"classes"`         // empty when this node has no store

	Copies *LogCopyStatus `json:"log_copies,omitempty"` // in a site of several nodes
}

// EventAccount says what became of the events of one class: taken = stored + waiting + refused + missed + lost.
type EventAccount struct {
	Class    string `json:"class"` // events, logs, alerts
	Taken    uint64 `json:"taken"`
	Stored   uint64 `json:"stored"`
	Waiting  uint64 `json:"waiting"`
	Refused  uint64 `json:"refused"`        // by the store, for good
	Missed   uint64 `json:"missed"`         // lost in the journal by a damaged disk
	Lost     uint64 `json:"lost,omitempty"` // by the store, after it had them
	Loss     string `json:"loss,omitempty"` // when, unless an operator has accepted it
	Balanced bool   `json:"balanced"`
	Days     int    `json:"days"`            // they are kept
	Starts   uint64 `json:"starts"`          // of the store's engine
	Error    string `json:"error,omitempty"` // why they wait
}

// FileLoss is a damaged file of a node's data directory.
type FileLoss struct {
	File     string    `json:"file" doc:"below the data directory"`
	Kind     string    `json:"kind"`
	Problem  string    `json:"problem" doc:"deleted, cut, changed or unreadable"`
	Found    time.Time `json:"found"`
	Aside    string    `json:"aside,omitempty" doc:"where the damaged file is kept"`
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

// LogCopyStatus says whether this node's logs have a copy on another node.
type LogCopyStatus struct {
	Waiting   uint64 `json:"waiting"`         // logs taken since the start that have no copy yet
	Backlog   int64  `json:"backlog_bytes"`   // of earlier logs whose copy is being made again
	Uncopied  uint64 `json:"uncopied"`        // logs that left the journal before they could be copied
	Restoring int    `json:"restoring_files"` // fetched from other nodes, and not yet in the store
	Bytes     int64  `json:"bytes"`           // on this node's disk, its own and those of others
	Error     string `json:"error,omitempty"` // what degrades health
}
