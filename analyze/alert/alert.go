package alert

import (
	"crypto/rand"
	"encoding/binary"
	"net/netip"
	"time"
)

// Detector names.
const (
	Signature = "signature"
	Intel     = "intel"
	YARA      = "yara"
	Sigma     = "sigma"

	Collection = "collection" // not a detector: a log source has stopped sending
)

// EventsMax is the maximum number of events that an alert references.
const EventsMax = 16

// Alert is one finding.
type Alert struct {
	ID       [16]byte
	Time     time.Time // of the packet that completed the match
	Detector string    // name of the detector that raised it, such as Signature
	GID      uint32
	SID      uint32
	Rev      uint32
	Msg      string
	Class    string // classtype as text ("Web Application Attack"), "" when the rule has none
	Severity int    // 1 (worst) to 4, as Suricata counts; the rule's priority, at most 255
	Action   string // "allowed" or "blocked", as in EVE
	Proto    string // "TCP", "UDP", "ICMP", "IPv6-ICMP", or the protocol number
	AppProto string // as named in the rule language, "" when not known
	Src, Dst netip.AddrPort
	FlowID   uint64
	// TxID is the transaction that the match belongs to. It is valid only if HasTx is set.
	TxID     uint64
	HasTx    bool
	Metadata map[string][]string
	// Rule identifies the rule for detectors without numeric ids, such as the id of a Sigma rule.
	Rule string
	// Entity is the subject of the alert if that is not an address, such as host:pc1 or user:root.
	Entity string
	// Events are the sequence numbers, on this node, of the stored events behind the alert, at most EventsMax. Line is
	// the text of the last of them.
	Events []uint64
	Line   string
	// Grade is the level assigned by the detector. If it is 0, the level is derived from Severity.
	Grade Level
	// Indicator is the list entry that matched if the detector is Intel, and "yara:" plus the rule's name for YARA.
	Indicator string
	// Count is how many matches this alert stands for; First and Last are the times of the first and the last of them.
	Count       uint64
	First, Last time.Time
	// PacketNumber is the packet's position in its source, from 1; 0 when there is none.
	PacketNumber uint64
	// Target is the end that is attacked, and Outcome is how the attack ended. Both are set only if the detector knows.
	Target  Side
	Outcome Outcome
	// Client is the end that opened the connection. Home is the end that the rule's header places in the home network.
	// Either may be unknown.
	Client, Home Side
	// Status is the HTTP status of the response, 0 when none was seen.
	Status int
	// Via describes the relays that the traffic went through.
	Via Via
	// OnSuppressed, if set, is called when a suppression drops the alert.
	OnSuppressed func() `json:"-"`
}

// SetLabel sets the values of a metadata key, unless there are none or only an empty one. It modifies Metadata in
// place, so the map must belong to this alert alone. The alerts of one signature share their map.
func (a *Alert) SetLabel(key string, values ...string) {
	if len(values) == 0 || (len(values) == 1 && values[0] == "") {
		return
	}
	if a.Metadata == nil {
		a.Metadata = map[string][]string{}
	}
	a.Metadata[key] = values
}

// NewID makes an identifier that sorts by time: 48 bits of milliseconds, then random bits (UUID version 7, RFC 9562).
func NewID(at time.Time) (id [16]byte) {
	_, _ = rand.Read(id[:]) // never fails since Go 1.24
	var ms [8]byte
	binary.BigEndian.PutUint64(ms[:], uint64(at.UnixMilli()))
	copy(id[:6], ms[2:])
	id[6] = id[6]&0x0f | 0x70
	id[8] = id[8]&0x3f | 0x80
	return id
}

// PayloadPrefix begins the entry of an alert's "why" metadata that quotes the attacker's payload. Stored alerts have
// it, so it must not change.
const PayloadPrefix = "Payload: "
