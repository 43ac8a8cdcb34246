package api

import (
	"fmt"
	"time"

	"fengsui/internal/bilingual"
	"fengsui/node/infra/i18n"
)

// Wording is a text in both languages.
type Wording bilingual.Text

// Wordingf fills the same values into both languages. An error among them is translated for the Chinese text.
func Wordingf(zh, en string, args ...any) Wording {
	return Wording{
		ZH: fmt.Sprintf(zh, i18n.Printer{Language: i18n.Chinese}.Arguments(args)...),
		EN: fmt.Sprintf(en, args...),
	}
}

// In returns the Chinese text for "zh", else the English.
func (w Wording) In(language string) string {
	if language == "zh" {
		return w.ZH
	}
	return w.EN
}

// States of a finding or a clause. Missing means that the requirement is not met.
const (
	Met     = "met"
	Unknown = "unknown" // the program cannot check it; a person must
	Missing = "missing"
)

// Finding is the result of one check.
type Finding struct {
	ID       string    `json:"id"`
	Title    Wording   `json:"title"`
	State    string    `json:"state" enum:"met,unknown,missing"`
	Evidence Wording   `json:"evidence" doc:"what was found"`
	Advice   Wording   `json:"advice" doc:"what to do; empty when it is met"`
	At       time.Time `json:"at"`
}

// Diagnosis describes the condition of a node and of the machines of its site.
type Diagnosis struct {
	Findings []Finding `json:"findings"`
	// Nodes has the reports of the site's nodes that responded, starting with this node.
	Nodes        []Vitals `json:"nodes" doc:"those that answered, this one first"`
	Storage      []Stored `json:"storage"`
	Certificates []Expiry `json:"certificates"`
	// Backups lists the latest backups that this node has made, newest first.
	Backups []Backup `json:"backups" doc:"the last made by this node, the newest first"`

	// Modules has one finding for each of the seven functional modules that the standard T/DSAG 003 defines:
	// collection, storage, bus, analysis, display, threat intelligence and management.
	Modules []Finding `json:"modules,omitempty" doc:"the same node under the seven modules of T/DSAG 003 §5.1"`
}

// Vitals is one node's report on its machine.
type Vitals struct {
	Node     string    `json:"node"`
	Version  string    `json:"version"`
	CPU      float64   `json:"cpu" doc:"percent of the machine in use"`
	Memory   float64   `json:"memory" doc:"percent of the machine in use"`
	DiskUsed uint64    `json:"disk_used_bytes"`
	DiskFree uint64    `json:"disk_free_bytes"`
	Clock    time.Time `json:"clock"`
	// Offset is Clock minus the answering node's clock. It excludes the part that the round trip could explain, so its
	// magnitude is a lower bound.
	Offset time.Duration `json:"offset_ns" doc:"of that clock from the answering node's, at least"`
	// CertificateExpiry is the expiry time of the node's certificate.
	CertificateExpiry time.Time `json:"certificate" doc:"ends"`
	// LastBackup is the time of the node's latest backup.
	LastBackup time.Time `json:"backup,omitzero" doc:"the last that it made"`
	// IsBackupOnDataDisk is set if all recent backups would be lost with the data. Otherwise LastBackup is one that would not.
	IsBackupOnDataDisk bool `json:"backup_on_data_disk,omitempty" doc:"all its recent backups lie on the disk of its data"`

	// ClockTrusted is set unless the node's clock has made an unconfirmed jump. Older releases never set it.
	ClockTrusted bool `json:"clock_trusted,omitempty" doc:"it has seen no unconfirmed jump of its clock; older releases do not say"`
	// Captures describes the node's first 32 capture interfaces. Older releases leave it empty.
	Captures []CaptureLink `json:"captures,omitempty" doc:"its first 32 interfaces; older releases tell none"`
	// EvidenceFiles is the number of packet captures that the node keeps as evidence for alerts.
	EvidenceFiles uint64 `json:"evidence_files,omitempty" doc:"captures of alerts that it keeps"`
}

// States of a capture link.
const (
	LinkUp        = "up"
	LinkUnplugged = "unplugged" // the interface has no carrier
	LinkSilent    = "silent"    // no packets arrive
	LinkFailed    = "failed"    // the interface cannot be captured
)

// CaptureLink is the cable between a mirror port and a node.
type CaptureLink struct {
	Name  string `json:"name" doc:"of the capture source"`
	State string `json:"state" enum:"up,unplugged,silent,failed"`
}

// Stored is the disk space that one kind of data uses on a node. The kind "ledger" is the site's replicated state,
// "archive" is the archived history, and "store" is the event store. "waiting" covers the events on their way to that
// store, and the records that wait for a quorum.
type Stored struct {
	Kind  string `json:"kind" enum:"ledger,archive,store,waiting,evidence"`
	Bytes uint64 `json:"bytes"`
	// Days is the minimum retention period.
	Days int `json:"days,omitempty" doc:"it is kept at least"`
}

// Expiry is the expiry time of a certificate.
type Expiry struct {
	Kind  string    `json:"kind" enum:"node,site,root,console"`
	Until time.Time `json:"until"`
}

// Compliance lists the clauses of the standards, with the node's findings for each.
type Compliance struct {
	Site      string     `json:"site"`
	Name      string     `json:"name"`
	Node      string     `json:"node"`
	Version   string     `json:"version"`
	At        time.Time  `json:"at"`
	Standards []Standard `json:"standards"`
}

// Standard is one standard in a compliance report.
type Standard struct {
	ID      string   `json:"id"`
	Title   Wording  `json:"title"`
	Number  string   `json:"number"`
	Clauses []Clause `json:"clauses"`
}

// Clause is one requirement of a standard. It is met when all its findings are met.
type Clause struct {
	Number string `json:"number"`
	// Requirement summarizes the clause.
	Requirement Wording `json:"demand" doc:"in short, not the standard's own words"`
	State       string  `json:"state" enum:"met,unknown,missing"`
	// Hardware is set if the clause requires a hardware cryptographic module.
	Hardware bool `json:"hardware,omitempty" doc:"keys in software cannot meet it"`
	// Findings are sorted worst first, so the first one determines State.
	Findings []Finding `json:"findings" doc:"the one that decides first"`
}

// ComplianceRequest requests a compliance report file for an inspector. The standards are "mlps" (GB/T 22239,
// classified protection), "crypto" (GB/T 39786, use of cryptography) and "dsag" (T/DSAG 003, security monitoring).
type ComplianceRequest struct {
	Standard string `json:"standard,omitempty" enum:",mlps,crypto,dsag" doc:"absent: all"`
	Format   string `json:"format" enum:"html,csv"`
	Language string `json:"language" enum:"zh,en"`
}

// ComplianceFile is a compliance report file. Its last line is the site's signature over the preceding text.
type ComplianceFile struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// Feeds lists the sources of this node's packets and logs. Zones names the configured parts of the network.
type Feeds struct {
	Zones []string      `json:"zones"`
	Step  time.Duration `json:"step_ns" doc:"between samples"`
	Feeds []Feed        `json:"feeds"`
	// UnlistedSenders counts the senders with the lowest volume, which are left out of Feeds.
	UnlistedSenders int `json:"more" doc:"senders not listed: those that sent least"`
}

// Feed is a capture source, one sender of a log input, or an input that has no senders yet.
type Feed struct {
	ID    string `json:"id"`
	Kind  string `json:"kind" doc:"capture, or the type of the input"`
	Name  string `json:"name"`
	Asset string `json:"asset,omitempty"`
	Input string `json:"input,omitempty"`
	Zone  string `json:"zone,omitempty" doc:"of a sender, by its address"`
	// State is "well" for a healthy feed, "losing" if it has lost data in the last minute, and "silent" if nothing has
	// arrived for too long. It is "waiting" until the node has started or a capture interface is back, and "done" once
	// the source has finished normally.
	State string     `json:"state" enum:"well,losing,silent,failed,waiting,done"`
	Error string     `json:"error,omitempty"`
	Last  time.Time  `json:"last,omitzero" doc:"when something came"`
	Rate  float64    `json:"rate" doc:"packets or lines a second, over the last minute"`
	Total FeedSample `json:"total"`
	// Samples is the history of the counts. It is filled in only for the feed that the request names.
	Samples []FeedSample `json:"samples,omitempty" doc:"only of the feed asked for"`
	// Malformed lists the kinds of invalid input, without samples of their content.
	Malformed []Malformed `json:"malformed,omitempty" doc:"without what was sent"`
}

// FeedSample counts packets or lines: received = Read + Unparsed + Lost.
type FeedSample struct {
	At   time.Time `json:"at"`
	Read uint64    `json:"read"`
	// Unparsed counts lines that were stored as they arrived, because no mapping pack (a set of log parsing rules)
	// recognized them.
	Unparsed uint64 `json:"unread" doc:"kept, but no mapping pack knew them"`
	Lost     uint64 `json:"lost"`
}

// LimitStatus reports how much of a limit is used.
type LimitStatus struct {
	Key   string `json:"key" doc:"in the configuration"`
	Bytes bool   `json:"bytes,omitempty" doc:"used and max are bytes, not items"`
	Used  int64  `json:"used"`
	Max   int64  `json:"max"`
	Lost  uint64 `json:"lost" doc:"items that were dropped or refused since the node started"`

	MemoryBytes int64 `json:"memory_bytes,omitempty" doc:"its share of the memory budget: the estimated size of the full table"`
}

// MemoryBudget describes the memory that a node divides among its tables.
type MemoryBudget struct {
	TotalBytes    int64 `json:"total_bytes" doc:"the least of the machine's memory, the cgroup's limit and limits.memory"`
	BudgetBytes   int64 `json:"budget_bytes" doc:"the part of it for all tables"`
	AssignedBytes int64 `json:"assigned_bytes" doc:"the sum of all shares; configured limits can take it above the budget"`
}

// FailingJob is a background job of which every pass has failed for at least a minute.
type FailingJob struct {
	Name     string    `json:"name"`
	Failures int       `json:"failures" doc:"passes in a row that failed"`
	Since    time.Time `json:"since"`
	Error    string    `json:"error" doc:"of the last pass"`
}

// Restart describes a service that has failed since the node started. Only that service's work in progress is lost;
// the other services keep running.
type Restart struct {
	Service string    `json:"part"`
	Times   uint64    `json:"times"`
	Errors  uint64    `json:"errors,omitempty" doc:"how many of the times were errors; the others were panics"`
	Last    time.Time `json:"last"`
	Reason  string    `json:"why"`
}
