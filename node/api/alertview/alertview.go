// Package alertview holds the form in which the API shows an alert, for code that must not link the server.
package alertview

import (
	"time"

	"fengsui/node/api/parties"
)

// Alert is one alert record in this site's ledger, raised here or received from a site below. Origin is the site that
// raised it, and Seq is its sequence number among that site's records of one Class and Epoch. A site begins a new
// epoch, and with it a new sequence, when it is restored from a backup, for example.
type Alert struct {
	Position string `json:"position"` // resume point for paging and tail at this node's site; opaque
	ID       string `json:"id"`       // record id, 32 hex digits, the same at every tier
	Origin   string `json:"origin"`
	Sensor   string `json:"sensor"` // the node of the origin site that detected it
	Epoch    uint32 `json:"epoch"`
	Class    string `json:"class"` // the class of the record, not of the rule
	Seq      uint64 `json:"seq"`

	Time     time.Time `json:"time"`     // time of the packet
	Detected time.Time `json:"detected"` // origin's clock when the detector raised it
	Received time.Time `json:"received"` // this site's clock when its ledger accepted it

	Detector string `json:"detector"` // signature, intel
	SID      uint32 `json:"sid,omitempty"`
	GID      uint32 `json:"gid,omitempty"`
	Rev      uint32 `json:"rev,omitempty"`
	Msg      string `json:"msg"`
	Category string `json:"category,omitempty"`
	Severity int    `json:"severity"` // 1 (worst) to 4, as Suricata
	// the priority shown to users: 1 critical, 2 high, 3 medium, 4 low
	Level int `json:"level"`
	// Asset is the machine at the end of the flow that belongs to the origin site, as named in that site's inventory.
	Asset     string `json:"asset,omitempty"`
	Unit      string `json:"unit,omitempty"` // the unit that owns the asset
	Zone      string `json:"zone,omitempty"` // the asset's zone
	Proto     string `json:"proto"`
	AppProto  string `json:"app_proto,omitempty"`
	SrcIP     string `json:"src_ip"`
	SrcPort   uint16 `json:"src_port,omitempty"`
	DestIP    string `json:"dest_ip"`
	DestPort  uint16 `json:"dest_port,omitempty"`
	FlowID    uint64 `json:"flow_id,omitempty"`
	Action    string `json:"action,omitempty"`
	Indicator string `json:"indicator,omitempty"`
	Rule      string `json:"rule,omitempty"`   // rule id, for detectors that do not number their rules
	Entity    string `json:"entity,omitempty"` // the subject, if it is not an address: host:pc1, user:root
	// Events holds the sequence numbers (the field event.sequence) of the events that caused the alert. The events
	// themselves are stored at the sensor.
	Events   []uint64            `json:"events,omitempty"`
	Line     string              `json:"line,omitempty"` // text of the last of those events
	Count    uint64              `json:"count"`          // packets or transactions aggregated into the alert
	First    time.Time           `json:"first"`
	Last     time.Time           `json:"last"`
	Metadata map[string][]string `json:"metadata,omitempty"`
	// Roles names the attacker and the victim, and gives the outcome of the attack.
	parties.Roles
}

// LabelReplay is the metadata key that marks the alerts of a replay with neither Rebase nor OwnTime. Its value is the
// name of the capture file.
const LabelReplay = "fengsui_replay"

// When returns the time under which an alert is listed, counted and stored: the packet's time or, for an alert
// with LabelReplay, the time of the replay.
func (a *Alert) When() time.Time {
	if len(a.Metadata[LabelReplay]) > 0 && !a.Detected.IsZero() {
		return a.Detected
	}
	return a.Time
}
