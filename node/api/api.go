package api

import (
	"time"

	"fengsui/analyze/document/table/outline"
	"fengsui/internal/ability"
	"fengsui/node/api/alertview"
)

// SocketName is the file name of the local API inside the data directory.
const SocketName = "fengsui.sock"

// Status is a node's report on its own state. The ledger is the site's state, which Raft replicates among its nodes.
type Status struct {
	Version   string    `json:"version"`
	Site      string    `json:"site"`
	SiteName  string    `json:"site_name"`
	Node      string    `json:"node"`
	State     string    `json:"state"` // starting, running, read-only (the ledger accepts no commands), stopping
	Started   time.Time `json:"started"`
	PID       int       `json:"pid"`
	Listen    string    `json:"listen"`
	Advertise string    `json:"advertise"`
	Console   string    `json:"console,omitempty"` // address of the web console; empty if this node has none

	ConsoleNote string `json:"console_note,omitempty"` // why the console's address serves the API but no pages
	// HaltedStreams lists the record streams that accept no more records until an operator resumes them. A stream is
	// the sequence of one site's records of one class, such as alerts.
	HaltedStreams []string     `json:"halted,omitempty"`
	Restarts      []Restart    `json:"restarts,omitempty"` // services that panicked and were restarted
	FailingJobs   []FailingJob `json:"failing_jobs,omitempty"`
	ReadOnly      string       `json:"read_only,omitempty"` // why the ledger accepts no commands, and since when
	// Partial is set while the node's disk is down. Inputs, stores, forwarding, limits and blind spots are then left out.
	Partial bool `json:"partial,omitempty"`
	// why the site's keys are not yet in their intended state
	KeyProblem   string          `json:"keys,omitempty"`
	Revoked      string          `json:"revoked,omitempty"` // which site no longer admits this node, and since when
	ClockProblem string          `json:"clock,omitempty"`   // why deletion by age is paused
	OldRelease   string          `json:"old_release,omitempty" doc:"the first node of this site, or site below, that is too old"`
	Cluster      ClusterStatus   `json:"cluster"`
	Parent       *ParentStatus   `json:"parent,omitempty"` // nil at the root of the tree
	Capture      []CaptureStatus `json:"capture"`
	Inputs       []InputStatus   `json:"inputs"` // log inputs
	Detection    Detection       `json:"detection"`
	Pipeline     PipelineStatus  `json:"pipeline"`
	Certificate  Certificate     `json:"certificate"`
	Roots        []Root          `json:"roots"` // currently trusted, newest first
	Load         LoadStatus      `json:"load"`
	// Evidence describes the packets that are kept as evidence for alerts.
	Evidence   *EvidenceStatus    `json:"evidence,omitempty"` // nil when no packets are kept
	History    HistoryStatus      `json:"history"`
	Events     EventsStatus       `json:"events"`
	Forwarding []ForwardingStatus `json:"share"`
	// Damage lists the damaged files in the data directory, including those that were restored within the last week.
	Damage []FileLoss    `json:"damage,omitempty"`
	Limits []LimitStatus `json:"limits,omitempty"` // how much of each configured limit is used
	Memory MemoryBudget  `json:"memory,omitzero"`

	BlindSpots []BlindSpot `json:"blind_spots" doc:"why this node may miss attacks, the worst first"`
}

// ForwardingStatus counts the items forwarded to an external system since the node started.
type ForwardingStatus struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Sent     uint64 `json:"sent"`
	Filtered uint64 `json:"left"`    // excluded by the target's filter
	Refused  uint64 `json:"refused"` // permanently rejected by the target
	Missed   uint64 `json:"missed"`  // deleted before the target could receive them
	Error    string `json:"error,omitempty"`
}

// LoadStatus reports the process's resource usage, and the traffic that was not inspected because of load.
type LoadStatus struct {
	Level             int     `json:"level"`                  // load shedding level; 0: everything is inspected
	CPU               float64 `json:"cpu"`                    // percent of the processors, over the last second
	CPULimit          float64 `json:"cpu_limit,omitempty"`    // 0: none
	Memory            float64 `json:"memory"`                 // percent of the machine's memory, or of the cgroup's
	MemoryLimit       float64 `json:"memory_limit,omitempty"` // 0: none
	UploadedBytes     uint64  `json:"upward_bytes"`           // bytes of records sent to the parent
	UploadWaitSeconds float64 `json:"upward_waited_seconds"`  // time that those records waited to be sent
	// payload bytes that were not inspected because they lay beyond the inspection depth
	ShedPayloadBytes uint64 `json:"shed_payload_bytes"`
	ShedFlows        uint64 `json:"shed_flows"`           // flows dropped from inspection
	ShedFlowBytes    uint64 `json:"shed_flow_bytes"`      // bytes of those flows
	TrafficMemory    int64  `json:"traffic_memory_bytes"` // memory held for the traffic under inspection
	TrafficMemoryMax int64  `json:"traffic_memory_bytes_max"`
	// times a flow had to release memory because the limit was reached
	Evictions    uint64 `json:"traffic_memory_given_way"`
	EvictedBytes uint64 `json:"traffic_memory_given_bytes"` // bytes released that way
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
	// Disk is "slow", "hung" or "failed", and empty if nothing is known against the node's disk.
	Disk        string `json:"disk,omitempty"`
	DiskProblem string `json:"disk_problem,omitempty"` // the same as a sentence, with the directory
}

// IsWorking reports whether the node is alive and can write.
func (n NodeStatus) IsWorking() bool { return n.Alive && (n.Disk == "" || n.Disk == "slow") }

// ParentStatus is this node's view of the link to the parent site. Only the site's leader holds the link. On other
// nodes Connected is false and UplinkNode names the leader.
type ParentStatus struct {
	Site       string    `json:"site"`
	Connected  bool      `json:"connected"`
	UplinkNode string    `json:"holder"`         // node that runs the uplink
	Addr       string    `json:"addr,omitempty"` // address in use
	Since      time.Time `json:"since"`          // when the current state began
	Addrs      []string  `json:"addrs"`          // addresses it may be reached at
	Error      string    `json:"error,omitempty"`
	// record classes that the parent is not accepting, each with the reason
	BlockedClasses []string `json:"waits,omitempty"`

	// when the site lost its link, the same on every node; zero while connected
	DisconnectedSince time.Time `json:"cut_since,omitzero"`
	// Advice tells the operator what to do, if the link is down for a reason other than the network.
	Advice *Wording `json:"advice,omitempty" doc:"what to do, where the network is not the reason"`
	// Files is set if the link is made of files.
	Files *FileLink `json:"files,omitempty"`

	Names map[string]string `json:"names,omitempty" doc:"of the sites above, by their codes"`

	AbilityLevel ability.Level `json:"ability_level,omitempty" doc:"absent unless both sites announce their levels"`
}

// CaptureStatus is one capture source.
type CaptureStatus struct {
	Name      string `json:"name"`
	Kind      string `json:"kind"`  // pcap or interface
	State     string `json:"state"` // running, waiting (for an interface that went away), done, failed, retrying
	Packets   uint64 `json:"packets"`
	Bytes     uint64 `json:"bytes"`
	Dropped   uint64 `json:"dropped"`           // by the kernel or by this program
	Outages   uint64 `json:"outages,omitempty"` // times the interface went away
	Error     string `json:"error,omitempty"`
	Interface string `json:"interface,omitempty"` // the interface that it reads
}

// Detection describes the rules and indicators that are currently applied to the traffic.
type Detection struct {
	Generation uint64            `json:"generation"` // number of rule set swaps since the start
	Signatures int               `json:"signatures"`
	Sigma      int               `json:"sigma"` // Sigma rules, which evaluate events
	Indicators int               `json:"indicators"`
	Blocked    int               `json:"blocked"` // entries of the block lists in force
	Documents  []AppliedDocument `json:"documents"`
	Scenarios  int               `json:"scenarios"`
	Web        bool              `json:"web"` // the web attack detector runs
	// Builtin is the state of the built-in detection rules, which the counts above include. "offered" means that the
	// site was upgraded from an earlier release, and nobody has decided yet whether to use these rules. They do not run
	// in that state.
	Builtin string `json:"builtin" enum:"on,off,offered" doc:"built-in detection; its rules are among those counted"`

	HelperSignatures int `json:"helper_signatures,omitempty" doc:"built-in signatures that only serve other rules"`
	HelperSigma      int `json:"helper_sigma,omitempty" doc:"Sigma rules that raise no alert of their own"`
	WebRules         int `json:"web_rules,omitempty" doc:"kinds of attack that the web attack detector reports"`
}

// CountSignatures returns the number of signatures without the helpers.
func (d *Detection) CountSignatures() int { return d.Signatures - d.HelperSignatures }

// CountSigma returns the number of Sigma rules without the helpers.
func (d *Detection) CountSigma() int { return d.Sigma - d.HelperSigma }

// CountRules returns the number of detection rules, as it is shown everywhere. Helpers do not count. Nor do indicators,
// because they find only known threats.
func (d *Detection) CountRules() int {
	web := d.WebRules
	if d.Web {
		web = max(web, 1) // earlier releases do not report the number
	}
	return d.CountSignatures() + d.CountSigma() + d.Scenarios + web
}

// AppliedDocument is a policy that this node has processed, with the outcome.
type AppliedDocument struct {
	Issuer  string `json:"issuer"`
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Version uint64 `json:"version"`
	State   string `json:"state"`
	Reason  string `json:"reason,omitempty"`
}

// PipelineStatus counts the alerts at each stage between detection and the ledger, since this node started.
type PipelineStatus struct {
	Alerts     uint64 `json:"alerts"`  // raised by detectors, before aggregation
	Aggregated uint64 `json:"folded"`  // repeats that were aggregated into a count
	Records    uint64 `json:"records"` // resulting alert records: first occurrences and aggregates
	Queued     int    `json:"queued"`  // waiting for the ledger now
	Spooled    uint64 `json:"spooled"` // waiting on disk now, because there is no quorum
	// Alerts that are queued only in memory, because the disk accepts no writes. They are lost if the node stops.
	MemoryOnly uint64 `json:"exposed"`
	Committed  uint64 `json:"committed"` // accepted by the ledger
	Shed       uint64 `json:"shed"`      // dropped because the queue was full (live capture only)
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
	Until       time.Time `json:"until"` // when trust in this root ends; a replaced root is trusted for one more year
}

// Health is the answer of RouteHealth. Status is the worst of the checks: ok, degraded, failing.
type Health struct {
	Status string        `json:"status"`
	Checks []HealthCheck `json:"checks"`

	BlindSpots []BlindSpot `json:"blind_spots" doc:"as in the status; they do not change this status"`
}

// HealthCheck is the result of one check.
type HealthCheck struct {
	Name   string `json:"name"`
	Status string `json:"status"`
	Detail string `json:"detail,omitempty"`

	Problems []HealthCode `json:"problems,omitempty" doc:"the detail, for programs"`
}

// HealthCode identifies a health problem in a form that does not depend on its wording.
type HealthCode struct {
	Code string   `json:"code,omitempty" doc:"CAUSE or CAUSE.VARIANT; the cause is the id in the list of actions"`
	Args []string `json:"args,omitempty" doc:"the names and numbers in the detail"`
}

// InviteRequest asks for a one-time enrolment token.
type InviteRequest struct {
	// "site" invites a child site, and "node" an additional node of this site
	Purpose string `json:"purpose" enum:"site,node"`
	Site    string `json:"site,omitempty"` // for a site: the site code that the child will have
	// Name is the display name of an invited site, or the name of an invited node. If it is empty, a node chooses its
	// own name.
	Name    string        `json:"name,omitempty"`
	Approve bool          `json:"approve,omitempty"` // for a site: admit it without waiting for an operator's approval
	TTL     time.Duration `json:"ttl_ns,omitempty"`  // 0 = 24 h; at most 30 days
}

// Invite is an enrolment invite. The token is shown once and never stored in clear text.
type Invite struct {
	ID      string    `json:"id"`
	Token   string    `json:"token,omitempty"`
	Purpose string    `json:"purpose"`
	Site    string    `json:"site"`
	Expires time.Time `json:"expires"`
	State   string    `json:"state"` // open, used, expired
	Warning string    `json:"warning,omitempty" doc:"why the address in a new token seems wrong"`
}

// Site is one child site in the register, which is this site's list of the sites that have asked to enrol with it.
type Site struct {
	Site      string    `json:"site"`
	Name      string    `json:"name"`
	State     string    `json:"state"` // pending, approved, standby, moved, rejected, revoking, revoked
	Reason    string    `json:"reason,omitempty"`
	Requested time.Time `json:"requested"`
	Decided   time.Time `json:"decided"`
	// Fingerprint identifies the key that is to be certified. Compare it out of band before approving the site.
	Fingerprint string    `json:"fingerprint"`
	Link        string    `json:"link"`             // online, offline, never
	Holder      string    `json:"holder,omitempty"` // the node that holds the link
	Since       time.Time `json:"since"`            // when the link's current state began

	KeyRefused bool `json:"key_refused,omitempty" doc:"it tries to connect with a key that has been replaced"`

	Parent     string       `json:"parent,omitempty" doc:"of a site further down whose revocation was ordered"`
	WaitingFor *AwaitedSite `json:"waiting_for,omitempty" doc:"in the state revoking: who has yet to cut the site off"`
}

// SiteRevoking is the state of a site whose revocation has been ordered, and is not yet confirmed by its parent.
const SiteRevoking = "revoking"

// AwaitedSite is the parent that has yet to confirm a revocation.
type AwaitedSite struct {
	Site  string `json:"site"`
	Name  string `json:"name,omitempty"`
	Cause string `json:"cause" enum:"unconfirmed,offline,one_way,old_release" doc:"with the last two, revoke the site there"`
}

// The causes of an [AwaitedSite].
const (
	AwaitedUnconfirmed = "unconfirmed"
	AwaitedOffline     = "offline"
	AwaitedOneWay      = "one_way"
	AwaitedOldRelease  = "old_release"
)

// Decision is the body of approve, reject and revoke.
type Decision struct {
	Reason string `json:"reason,omitempty"`
}

// NodeRemoval is the answer to the removal of a node from its site.
type NodeRemoval struct {
	Node    string `json:"node"`
	Revoked bool   `json:"revoked"` // its enrolment was revoked too, so it cannot rejoin with this key
}

// PolicyRequest issues a policy, or a new version of one.
type PolicyRequest struct {
	Kind string `json:"kind" minLength:"1"` // ruleset, indicators, blocklist
	Name string `json:"name" minLength:"1"`
	// Targets lists site codes, each of which selects that site and all sites below it.
	Targets []string `json:"targets,omitempty" doc:"without targets, tiers and labels: as in the previous version, or else all sites"`
	Body    []byte   `json:"body,omitempty"` // base64 in JSON; at most BodyBytesMax
	// Empty confirms that the body is meant to have no entries. Such a version disables the policy's previous content.
	Empty bool `json:"empty,omitempty"`

	// Shrink confirms that the new version may have half of the previous entries or fewer, or apply to fewer sites.
	Shrink   bool   `json:"shrink,omitempty"`
	Replaces uint64 `json:"replaces,omitempty"` // refuse unless this is the newest version; 0 = any

	AllSites bool `json:"all_sites,omitempty" doc:"for this site and all below it, whatever the previous version named"`
	NoEnd    bool `json:"no_end,omitempty" doc:"without this or terms.until, the previous version's end applies"`
	Widen    bool `json:"widen,omitempty" doc:"confirms that it applies at more sites than before, or loses its end"`

	Terms   PolicyTerms  `json:"terms,omitzero"`    // where and when the policy is in force
	Rollout *RolloutPlan `json:"rollout,omitempty"` // absent: everywhere at once
	// Force signs and issues the policy even if this node would refuse it, or if it exceeds the limit on
	// the cost of rule sets, which is measured in matching steps per packet.
	Force bool `json:"force,omitempty"`

	// Files may be given instead of Body. These files and archives are combined into one body.
	Files       []PolicyFile `json:"files,omitempty" maxItems:"2000" doc:"instead of a body: files and archives, which become one"`
	SkipRefused bool         `json:"skip_refused,omitempty" doc:"leave out the signatures and Sigma rules that the engine refuses"`

	// Columns applies if a block list, calendar or list of websites is given as a table. It maps each column heading to
	// a field. A column that maps to "" is ignored.
	//
	//nolint:lll // A struct tag cannot be wrapped.
	Columns outline.Mapping `json:"columns,omitempty" doc:"of a block list, calendar or list of websites that is a table: heading to field; an empty field leaves the column out"`
}

// Policy is one policy as stored in the answering site's ledger.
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
	// only in lists of policies: the number of target sites in each PolicySite state
	Sites map[string]int `json:"sites,omitempty"`
	Tally PolicyTally    `json:"tally,omitzero" doc:"only in lists and in a status"`

	Terms     PolicyTerms `json:"terms"`
	Withdrawn bool        `json:"withdrawn,omitempty"`
	// the roll-out of this version, or an earlier roll-out that this version interrupted
	Rollout *Rollout `json:"rollout,omitempty"`
	// set if the answering site stays on one version instead of applying newer ones
	Hold *PolicyAction `json:"hold,omitempty"`

	// Skipped reports the rules that were left out. Like ImportReport and Table, it is set only in the response to the
	// request that issued the policy.
	Skipped *SkippedRules `json:"skipped,omitempty" doc:"only in the answer to issuing"`
	// ImportReport reports how the files were imported.
	ImportReport *PolicyImportReport `json:"account,omitempty" doc:"only in the answer to issuing, if the files were converted"`
	Table        *outline.Summary    `json:"table,omitempty" doc:"only in the answer to issuing a table"`

	SkippedBlocks SkippedBlocks `json:"skipped_blocks,omitzero" doc:"only in the answer to issuing: what this site will not block"`
}

// PolicyState is one node's state for the newest policy version that it has seen. A "waiting" version waits for its
// roll-out wave, its start time or another policy. "held" means that the site stays on another version. "ended" means
// that the policy was withdrawn, has expired, or is overridden by a nearer site.
type PolicyState struct {
	Site    string    `json:"site"`
	Node    string    `json:"node"`
	Version uint64    `json:"version"`
	State   string    `json:"state"` // received, waiting, applied, refused, held, ended, declined
	Reason  string    `json:"reason,omitempty"`
	At      time.Time `json:"at"`
}

// PolicyStatus is the answer of RoutePolicyStatus.
type PolicyStatus struct {
	Policy Policy        `json:"policy"`
	Nodes  []PolicyState `json:"nodes"`
	Notice string        `json:"notice,omitempty"` // warns that nodes hold versions unknown to this site, with advice

	Sites    []PolicySite `json:"sites"`    // every target site
	Versions []Policy     `json:"versions"` // retained versions, newest first
}

// Alert is an alert as the API shows it.
type Alert = alertview.Alert

// AlertFilter selects alerts. Zero values do not filter. It is sent as URL parameters.
type AlertFilter struct {
	Newest bool      // the newest Limit alerts, newest first; After and Next are not used then
	Origin string    // site code
	Expr   string    // filter in LogsQL
	Since  time.Time // by event time, inclusive
	Until  time.Time // by event time, exclusive
	After  string    // return only alerts after this position
	Limit  int       // 0 = 100; at most 1 000, or 50 000 when only IDs are listed
}

// AlertPage is one page of alerts in ledger order (oldest first). Next is the cursor of the next page, or "" at the
// end.
type AlertPage struct {
	Alerts []Alert `json:"alerts"`
	Next   string  `json:"next,omitempty"`
	// records skipped because their files are damaged; they are repaired if another node has a copy
	Unreadable uint64 `json:"unread,omitempty"`
}

// AlertID is the short form of an alert, used for counting. It identifies the record at every site. Seq is the record's
// position in the stream that Origin, Epoch and Class identify.
type AlertID struct {
	ID     string `json:"id"`
	Origin string `json:"origin"`
	Epoch  uint32 `json:"epoch"`
	Class  string `json:"class"`
	Seq    uint64 `json:"seq"`
}

// AlertIDPage is like AlertPage, but holds only alert IDs.
type AlertIDPage struct {
	IDs        []AlertID `json:"ids"`
	Next       string    `json:"next,omitempty"`
	Unreadable uint64    `json:"unread,omitempty"` // as in AlertPage
}

// TailRequest starts a tail, a live feed of alerts. If After is "", the tail starts with the next commit. If it is
// "start", the tail starts with the oldest record. Otherwise it starts after that position.
type TailRequest struct {
	After  string
	Origin string
	Expr   string
}

// TailStart is the After value that starts a tail with the oldest record.
const TailStart = "start"

// ReplayRequest runs a capture file through the node's own detection. Each replay has its own flow table and alert
// aggregation, so replaying a file twice counts twice.
//
// By default, its alerts keep the recorded packet times, but are listed under the time of the replay. With Rebase or
// OwnTime they are listed under their packet times, which only Rebase changes.
type ReplayRequest struct {
	Path   string  `json:"path"`             // on the node's machine, absolute
	Speed  float64 `json:"speed,omitempty"`  // 0 = as fast as possible, 1 = as recorded, 10 = ten times faster
	Repeat int     `json:"repeat,omitempty"` // total number of runs; 0 = once
	Rebase bool    `json:"rebase,omitempty"` // move packet times so that the first packet happens now

	OwnTime bool `json:"own_time,omitempty" doc:"list alerts and events under the capture's own time, not that of the replay"`
	Wait    bool `json:"wait,omitempty"` // respond only when the replay has ended and its alerts are in the ledger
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
	Raised    uint64    `json:"raised"`    // alerts before aggregation
	Alerts    uint64    `json:"alerts"`    // alert records handed to the ledger
	Committed uint64    `json:"committed"` // alert records the ledger has accepted
	Truncated bool      `json:"cut_off"`   // the file ends inside a packet; everything before was read

	First time.Time `json:"first_packet,omitzero" doc:"time of the first packet, once the replay has ended"`
	Last  time.Time `json:"last_packet,omitzero"`
	// Hints lists the reasons why the replay may have missed attacks. It is set once the replay has ended.
	Hints []BlindSpot `json:"hints,omitempty" doc:"what may have hidden attacks, once the replay has ended"`
}

// Enforcement is the state of block list enforcement on this node.
type Enforcement struct {
	Mode    string    `json:"mode"`  // off, nftables
	State   string    `json:"state"` // in force, off, refused, failed
	Reason  string    `json:"reason,omitempty"`
	Entries []string  `json:"entries"` // addresses and prefixes in force
	Packets uint64    `json:"packets"` // packets dropped, if the kernel counts them
	Bytes   uint64    `json:"bytes"`
	Since   time.Time `json:"since"`

	// Gaps lists the last 20 interruptions of enforcement.
	Gaps []EnforcementGap `json:"gaps,omitempty" doc:"the last 20 since the node started, oldest first"`

	Skipped []SkippedBlocks `json:"skipped,omitempty" doc:"for each block list that is not blocked whole"`
}

// EnforcementGap is a period during which the kernel did not enforce the blocks.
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

// UplinkLimit is the bandwidth limit for records on the link to the parent site.
type UplinkLimit struct {
	Limit int64 `json:"limit" minimum:"0"` // bytes a second; 0: no limit
}
