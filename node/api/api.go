package api

import (
	"time"

	"fengsui/analyze/document/table"
	"fengsui/node/api/parties"
)

// SocketName is the file name of the local API inside the data directory.
const SocketName = "fengsui.sock"

// Status is what a node says about itself.
type Status struct {
	Version   string    `json:"version"`
	Site      string    `json:"site"`
	SiteName  string    `json:"site_name"`
	Node      string    `json:"node"`
	State     string    `json:"state"` // starting, running, read-only (the ledger takes no commands), stopping
	Started   time.Time `json:"started"`
	PID       int       `json:"pid"`
	Listen    string    `json:"listen"`
	Advertise string    `json:"advertise"`
	Console   string    `json:"console,omitempty"` // address for people; "" = there is none at this node

	ConsoleNote string          `json:"console_note,omitempty"` // why the console's address serves the API but no pages
	Halted      []string        `json:"halted,omitempty"`       // lanes of which nothing more is taken until a person has looked
	Restarts    []Restart       `json:"restarts,omitempty"`     // parts that panicked and were started again
	ReadOnly    string          `json:"read_only,omitempty"`    // why the ledger takes no commands, and since when
	Keys        string          `json:"keys,omitempty"`         // why the site's keys are not as they should be yet
	Revoked     string          `json:"revoked,omitempty"`      // which site no longer lets this node in, and since when
	Clock       string          `json:"clock,omitempty"`        // why deletion by age is paused
	Cluster     ClusterStatus   `json:"cluster"`
	Parent      *ParentStatus   `json:"parent,omitempty"` // nil at the root of the tree
	Capture     []CaptureStatus `json:"capture"`
	Inputs      []InputStatus   `json:"inputs"` // where logs come from
	Detection   Detection       `json:"detection"`
	Pipeline    PipelineStatus  `json:"pipeline"`
	Certificate Certificate     `json:"certificate"`
	Roots       []Root          `json:"roots"` // believed now, the newest first
	Load        LoadStatus      `json:"load"`
	Evidence    *EvidenceStatus `json:"evidence,omitempty"` // nil when no packets are kept
	History     HistoryStatus   `json:"history"`
	Events      EventsStatus    `json:"events"`
	Share       []ShareStatus   `json:"share"`
	Damage      []FileLoss      `json:"damage,omitempty"` // files of the data directory, also those refilled within a week
	Limits      []LimitStatus   `json:"limits,omitempty"`

	BlindSpots []BlindSpot `json:"blind_spots" doc:"why this node may miss attacks, the worst first"`
}

// ShareStatus counts what a system of others was told since the start.
type ShareStatus struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Sent     uint64 `json:"sent"`
	Filtered uint64 `json:"left"`    // by its filter
	Refused  uint64 `json:"refused"` // by the target, for good
	Missed   uint64 `json:"missed"`  // gone before it was there to take them
	Error    string `json:"error,omitempty"`
}

// LoadStatus tells what the process uses of its machine, and what was not inspected because of that.
type LoadStatus struct {
	Level            int     `json:"level"`                  // 0 everything is inspected
	CPU              float64 `json:"cpu"`                    // percent of the processors, over the last second
	CPULimit         float64 `json:"cpu_limit,omitempty"`    // 0: none
	Memory           float64 `json:"memory"`                 // percent of the machine's, or of the cgroup's
	MemoryLimit      float64 `json:"memory_limit,omitempty"` // 0: none
	Upward           uint64  `json:"upward_bytes"`           // of records sent to the parent
	Waited           float64 `json:"upward_waited_seconds"`  // by them for their turn
	CutBytes         uint64  `json:"shed_payload_bytes"`     // not inspected: beyond the depth
	Flows            uint64  `json:"shed_flows"`             // let go
	FlowBytes        uint64  `json:"shed_flow_bytes"`        // of those flows
	TrafficMemory    int64   `json:"traffic_memory_bytes"`   // held for the traffic being read
	TrafficMemoryMax int64   `json:"traffic_memory_bytes_max"`
	Evictions        uint64  `json:"traffic_memory_given_way"`   // times a flow had to let go because that was full
	EvictedBytes     uint64  `json:"traffic_memory_given_bytes"` // what it let go
}

// ClusterStatus is the node's view of its site's Raft group.
type ClusterStatus struct {
	Leader   string       `json:"leader"` // node name, "" while there is none
	IsLeader bool         `json:"is_leader"`
	Quorum   bool         `json:"quorum"`
	Index    uint64       `json:"applied_index"`
	Term     uint64       `json:"applied_term"`
	Nodes    []NodeStatus `json:"nodes"`
}

// NodeStatus is one node of a site.
type NodeStatus struct {
	Name   string `json:"name"`
	Addr   string `json:"addr"`
	Voter  bool   `json:"voter"`
	Alive  bool   `json:"alive"`
	Leader bool   `json:"leader"`
}

// ParentStatus is the link to the parent site as this node sees it. Only the site's leader holds the link: on the others Connected is false
// and Holder names the leader.
type ParentStatus struct {
	Site      string    `json:"site"`
	Connected bool      `json:"connected"`
	Holder    string    `json:"holder"`         // node that runs the uplink
	Addr      string    `json:"addr,omitempty"` // address in use
	Since     time.Time `json:"since"`          // of the present state
	Addrs     []string  `json:"addrs"`          // addresses it may be reached at
	Error     string    `json:"error,omitempty"`
	Waits     []string  `json:"waits,omitempty"` // classes of records that it does not take now, each with its own reason

	DisconnectedSince time.Time `json:"cut_since,omitzero"` // since when the site has had no line, at every node alike; zero while it has one
	Advice            *Wording  `json:"advice,omitempty" doc:"what to do, where the network is not the reason"`
}

// CaptureStatus is one capture source.
type CaptureStatus struct {
	Name      string `json:"name"`
	Kind      string `json:"kind"`  // pcap or interface
	State     string `json:"state"` // running, waiting (for an interface that went away), done, failed, retrying
	Packets   uint64 `json:"packets"`
	Bytes     uint64 `json:"bytes"`
	Dropped   uint64 `json:"dropped"`           // by the kernel or by us
	Outages   uint64 `json:"outages,omitempty"` // times the interface went away
	Error     string `json:"error,omitempty"`
	Interface string `json:"interface,omitempty"` // that it reads
}

// Detection tells which rules and indicators judge the traffic now.
type Detection struct {
	Generation uint64            `json:"generation"` // counts swaps since start
	Signatures int               `json:"signatures"`
	Sigma      int               `json:"sigma"` // Sigma rules, which judge events
	Indicators int               `json:"indicators"`
	Blocked    int               `json:"blocked"` // entries of the block lists in force
	Documents  []AppliedDocument `json:"documents"`
	Scenarios  int               `json:"scenarios"`
	Web        bool              `json:"web"` // the web attack detector runs
	Builtin    string            `json:"builtin" enum:"on,off,offered" doc:"built-in detection; its rules are among those counted"`
}

// AppliedDocument is one document this node has dealt with.
type AppliedDocument struct {
	Issuer  string `json:"issuer"`
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Version uint64 `json:"version"`
	State   string `json:"state"`
	Reason  string `json:"reason,omitempty"`
}

// PipelineStatus counts what happened between detection and the ledger on this node since it started.
type PipelineStatus struct {
	Alerts     uint64 `json:"alerts"`    // raised by detectors, before folding
	Folded     uint64 `json:"folded"`    // repeats that became part of a tally
	Records    uint64 `json:"records"`   // alert records made of them: first ones and tallies
	Queued     int    `json:"queued"`    // waiting for the ledger now
	Spooled    uint64 `json:"spooled"`   // waiting on disk now, because there is no quorum
	MemoryOnly uint64 `json:"exposed"`   // of those queued: in memory alone because the disk takes nothing, lost if the node stops
	Committed  uint64 `json:"committed"` // accepted by the ledger
	Shed       uint64 `json:"shed"`      // given up because the queue was full (live capture only)
}

// Certificate is the validity of the node's own certificate.
type Certificate struct {
	Fingerprint string    `json:"fingerprint"`
	NotBefore   time.Time `json:"not_before"`
	NotAfter    time.Time `json:"not_after"`
	RenewAt     time.Time `json:"renew_at"`
}

// Root is a root of trust.
type Root struct {
	Fingerprint string    `json:"fingerprint"`
	Since       time.Time `json:"since"`
	Until       time.Time `json:"until"` // of one that was replaced: the end of its last year
}

// Health is the answer of RouteHealth. Status is the worst of the checks: ok, degraded, failing.
type Health struct {
	Status string        `json:"status"`
	Checks []HealthCheck `json:"checks"`

	BlindSpots []BlindSpot `json:"blind_spots" doc:"as in the status; they do not change this status"`
}

// HealthCheck is one thing looked at.
type HealthCheck struct {
	Name   string `json:"name"`
	Status string `json:"status"`
	Detail string `json:"detail,omitempty"`
}

// InviteRequest asks for a one-time enrolment token.
type InviteRequest struct {
	Purpose string        `json:"purpose" enum:"site,node"` // site: a child site. node: a further node of this site
	Site    string        `json:"site,omitempty"`           // purpose site: the code the child will have
	Name    string        `json:"name,omitempty"`           // purpose site: display name. purpose node: node name, "" lets the node choose
	Approve bool          `json:"approve,omitempty"`        // purpose site: enrol without a further decision
	TTL     time.Duration `json:"ttl_ns,omitempty"`         // 0 = 24 h; at most 30 days
}

// Invite is the answer: the token is shown once and kept nowhere in clear.
type Invite struct {
	ID      string    `json:"id"`
	Token   string    `json:"token,omitempty"`
	Purpose string    `json:"purpose"`
	Site    string    `json:"site"`
	Expires time.Time `json:"expires"`
	State   string    `json:"state"` // open, used, expired
}

// Site is one child site in the register.
type Site struct {
	Site        string    `json:"site"`
	Name        string    `json:"name"`
	State       string    `json:"state"` // pending, approved, rejected, revoked
	Reason      string    `json:"reason,omitempty"`
	Requested   time.Time `json:"requested"`
	Decided     time.Time `json:"decided"`
	Fingerprint string    `json:"fingerprint"` // of the key it asked a certificate for: compare it by another way before approving
	Link        string    `json:"link"`        // online, offline, never
	Holder      string    `json:"holder,omitempty"`
	Since       time.Time `json:"since"`

	KeyRefused bool `json:"key_refused,omitempty" doc:"it tries to connect with a key that has been replaced"`
}

// Decision is the body of approve, reject and revoke.
type Decision struct {
	Reason string `json:"reason,omitempty"`
}

// NodeRemoval is the answer to the removal of a node from its site.
type NodeRemoval struct {
	Node    string `json:"node"`
	Revoked bool   `json:"revoked"` // its enrolment has been ended too: it cannot come back with this key
}

// PolicyRequest issues a document, or a newer version of one.
type PolicyRequest struct {
	Kind    string   `json:"kind" minLength:"1"` // ruleset, indicators, blocklist
	Name    string   `json:"name" minLength:"1"`
	Targets []string `json:"targets,omitempty"` // site codes, each meaning that site and all below it; empty = the whole subtree
	Body    []byte   `json:"body,omitempty"`    // base64 in JSON; at most bodyBytesMax
	Empty   bool     `json:"empty,omitempty"`   // a body without any entry is meant: it puts out of force what this name held

	Shrink   bool   `json:"shrink,omitempty"`   // losing half of the entries or more, or sites, is meant
	Replaces uint64 `json:"replaces,omitempty"` // refuse unless this is the newest version; 0 = any

	Terms   PolicyTerms  `json:"terms,omitzero"`
	Rollout *RolloutPlan `json:"rollout,omitempty"` // absent: everywhere at once
	Force   bool         `json:"force,omitempty"`   // sign it though this node would refuse it, or it is over the cost limit

	Files       []PolicyFile `json:"files,omitempty" maxItems:"2000" doc:"instead of a body: files and archives, which become one"`
	SkipRefused bool         `json:"skip_refused,omitempty" doc:"leave out the signatures and Sigma rules that the engine refuses"`

	Columns table.Mapping `json:"columns,omitempty" doc:"of a block list, calendar or list of websites that is a table: heading to field; an empty field leaves the column out"`
}

// Policy is one document as the ledger of the answering site has it.
type Policy struct {
	Issuer  string         `json:"issuer"`
	Kind    string         `json:"kind"`
	Name    string         `json:"name"`
	Version uint64         `json:"version"`
	Targets []string       `json:"targets"`
	Created time.Time      `json:"created"`
	Bytes   int            `json:"bytes"`
	Digest  string         `json:"digest"`           // SM3 of the body, hex
	Body    []byte         `json:"body,omitempty"`   // only in RoutePolicy
	States  map[string]int `json:"states,omitempty"` // nodes by state, over the subtree
	Sites   map[string]int `json:"sites,omitempty"`  // in lists: the sites it is meant for, by the states of PolicySite

	Terms     PolicyTerms `json:"terms"`
	Withdrawn bool        `json:"withdrawn,omitempty"`
	Rollout   *Rollout    `json:"rollout,omitempty"` // of this version, or the one that it has cut short
	Hold      *PolicyAct  `json:"hold,omitempty"`    // at the answering site

	Skipped *SkippedRules  `json:"skipped,omitempty" doc:"only in the answer to issuing"`
	Account *PolicyAccount `json:"account,omitempty" doc:"only in the answer to issuing, if the files were converted"`
	Table   *table.Summary `json:"table,omitempty" doc:"only in the answer to issuing a table"`
}

// PolicyState is what one node did with the newest version it has seen.
type PolicyState struct {
	Site    string    `json:"site"`
	Node    string    `json:"node"`
	Version uint64    `json:"version"`
	State   string    `json:"state"` // received, waiting, applied, refused, held, ended
	Reason  string    `json:"reason,omitempty"`
	At      time.Time `json:"at"`
}

// PolicyStatus is the answer of RoutePolicyStatus.
type PolicyStatus struct {
	Policy Policy        `json:"policy"`
	Nodes  []PolicyState `json:"nodes"`
	Notice string        `json:"notice,omitempty"` // that nodes hold versions this site does not know, and what to do

	Sites    []PolicySite `json:"sites"`    // every site that it is meant for
	Versions []Policy     `json:"versions"` // those kept, the newest first
}

// Alert is one alert record in this site's ledger, own or received.
type Alert struct {
	Position string `json:"position"` // resume point for paging and tail at this node's site; opaque
	ID       string `json:"id"`       // record id, 32 hex digits, the same at every tier
	Origin   string `json:"origin"`
	Sensor   string `json:"sensor"` // node of the origin that saw it
	Epoch    uint32 `json:"epoch"`
	Class    string `json:"class"`
	Seq      uint64 `json:"seq"`

	Time     time.Time `json:"time"`     // of the packet
	Detected time.Time `json:"detected"` // origin's clock when the detector raised it
	Received time.Time `json:"received"` // this site's clock when its ledger accepted it

	Detector  string              `json:"detector"` // signature, intel
	SID       uint32              `json:"sid,omitempty"`
	GID       uint32              `json:"gid,omitempty"`
	Rev       uint32              `json:"rev,omitempty"`
	Msg       string              `json:"msg"`
	Category  string              `json:"category,omitempty"`
	Severity  int                 `json:"severity"`        // 1 (worst) to 4, as Suricata
	Level     int                 `json:"level"`           // what people go by: 1 critical, 2 high, 3 medium, 4 low
	Asset     string              `json:"asset,omitempty"` // what stands at the origin's own end of the flow, as the origin knows it
	Unit      string              `json:"unit,omitempty"`  // whose that is
	Zone      string              `json:"zone,omitempty"`  // where it stands
	Proto     string              `json:"proto"`
	AppProto  string              `json:"app_proto,omitempty"`
	SrcIP     string              `json:"src_ip"`
	SrcPort   uint16              `json:"src_port,omitempty"`
	DestIP    string              `json:"dest_ip"`
	DestPort  uint16              `json:"dest_port,omitempty"`
	FlowID    uint64              `json:"flow_id,omitempty"`
	Action    string              `json:"action,omitempty"`
	Indicator string              `json:"indicator,omitempty"`
	Rule      string              `json:"rule,omitempty"`   // its id, for detectors that do not number their rules
	Entity    string              `json:"entity,omitempty"` // whom it is about where that is no address: host:pc1, user:root
	Events    []uint64            `json:"events,omitempty"` // event.sequence of the stored events it rests on, at the sensor
	Line      string              `json:"line,omitempty"`   // what the last of them said
	Count     uint64              `json:"count"`            // packets or transactions folded into it
	First     time.Time           `json:"first"`
	Last      time.Time           `json:"last"`
	Metadata  map[string][]string `json:"metadata,omitempty"`
	parties.Roles
}

// AlertFilter chooses alerts. Zero values do not filter. It travels as URL parameters of the same names.
type AlertFilter struct {
	Newest bool      // the newest Limit alerts, newest first; After and Next are not used then
	Origin string    // site code
	Expr   string    // filter in LogsQL
	Since  time.Time // by event time, inclusive
	Until  time.Time // by event time, exclusive
	After  string    // position: only what comes after it
	Limit  int       // 0 = 100; at most 1 000, in the ids form 50 000
}

// AlertPage is one page in ledger order (oldest first). Next continues; it is "" when the end was reached.
type AlertPage struct {
	Alerts []Alert `json:"alerts"`
	Next   string  `json:"next,omitempty"`
	Unread uint64  `json:"unread,omitempty"` // records passed over: their files are damaged, and being mended if another node has them
}

// AlertID is the short form used for counting: what makes a record one and the same everywhere.
type AlertID struct {
	ID     string `json:"id"`
	Origin string `json:"origin"`
	Epoch  uint32 `json:"epoch"`
	Class  string `json:"class"`
	Seq    uint64 `json:"seq"`
}

// AlertIDPage is a page of the ids form.
type AlertIDPage struct {
	IDs    []AlertID `json:"ids"`
	Next   string    `json:"next,omitempty"`
	Unread uint64    `json:"unread,omitempty"` // as in AlertPage
}

// TailRequest starts a tail. After "" starts with what is committed from now on, "start" with the oldest record, else behind that position.
type TailRequest struct {
	After  string
	Origin string
	Expr   string
}

// TailStart is the After value that starts a tail with the oldest record.
const TailStart = "start"

// ReplayRequest runs a capture file through the node's own detection. Each replay has its own flow table and its
// own folding, so that replaying a file twice counts twice.
type ReplayRequest struct {
	Path   string  `json:"path"`             // on the node's machine, absolute
	Speed  float64 `json:"speed,omitempty"`  // 0 = as fast as possible, 1 = as recorded, 10 = ten times faster
	Repeat int     `json:"repeat,omitempty"` // times in all; 0 = once
	Rebase bool    `json:"rebase,omitempty"` // move packet times so that the first packet happens now

	OwnTime bool `json:"own_time,omitempty" doc:"list alerts and events under the capture's own time, not that of the replay"`
	Wait    bool `json:"wait,omitempty"` // answer when it has ended and its alerts are in the ledger
}

// Replay is one replay job.
type Replay struct {
	ID        string    `json:"id"`
	Path      string    `json:"path"`
	State     string    `json:"state"` // running, done, failed, cancelled
	Error     string    `json:"error,omitempty"`
	Started   time.Time `json:"started"`
	Ended     time.Time `json:"ended"`
	Packets   uint64    `json:"packets"`
	Bytes     uint64    `json:"bytes"`
	Flows     uint64    `json:"flows"`
	Raised    uint64    `json:"raised"`    // alerts before folding
	Alerts    uint64    `json:"alerts"`    // alert records handed to the ledger
	Committed uint64    `json:"committed"` // alert records the ledger has accepted
	CutOff    bool      `json:"cut_off"`   // the file ends inside a packet; everything before was read

	First time.Time   `json:"first_packet,omitzero" doc:"time of the first packet, once the replay has ended"`
	Last  time.Time   `json:"last_packet,omitzero"`
	Hints []BlindSpot `json:"hints,omitempty" doc:"what may have hidden attacks, once the replay has ended"`
}

// Enforcement is what the block lists do on this node.
type Enforcement struct {
	Mode    string    `json:"mode"`  // off, nftables
	State   string    `json:"state"` // in force, off, refused, failed
	Reason  string    `json:"reason,omitempty"`
	Entries []string  `json:"entries"` // addresses and prefixes in force
	Packets uint64    `json:"packets"` // dropped by them, where the kernel counts
	Bytes   uint64    `json:"bytes"`
	Since   time.Time `json:"since"`

	Gaps []EnforcementGap `json:"gaps,omitempty" doc:"the last 20 since the node started, oldest first"`
}

// EnforcementGap is a time in which the kernel did not hold the blocks.
type EnforcementGap struct {
	From   time.Time `json:"from" doc:"when the blocks were last seen in force"`
	Until  time.Time `json:"until,omitzero" doc:"when they were back; absent while they are not"`
	Reason string    `json:"reason"`
}

// SiteRoot is a root of trust for browsers, as PEM.
type SiteRoot struct {
	PEM string `json:"pem" doc:"for TLS"`
	SM2 string `json:"sm2" doc:"for TLCP"`
}

// Upward is what records may use of the line to the parent site.
type Upward struct {
	Limit int64 `json:"limit" minimum:"0"` // bytes a second; 0: no limit
}

// LabelReplay marks alerts of a capture that was replayed with its own times. Its value is the file's name.
const LabelReplay = "fengsui_replay"

// When is the time under which an alert is listed, counted and stored: that of its packet, or for a replayed capture that of the replay.
func (a *Alert) When() time.Time {
	if len(a.Metadata[LabelReplay]) > 0 && !a.Detected.IsZero() {
		return a.Detected
	}
	return a.Time
}
