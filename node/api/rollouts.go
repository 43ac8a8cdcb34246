package api

import (
	"time"

	"fengsui/analyze/document/table"
)

// PolicyTerms say where, when and after what a document is in force. A site must meet every selector that is given, the targets among them.
type PolicyTerms struct {
	Tiers   []string  `json:"tiers,omitempty" maxItems:"3" enum:"province,city,county"`
	Labels  []string  `json:"labels,omitempty" maxItems:"16" doc:"the sites that have one of them when it is signed"`
	Binding string    `json:"binding,omitempty" enum:",mandatory,default" doc:"mandatory: no site may hold it; default: a nearer site's own of the same name replaces it"`
	From    time.Time `json:"from,omitzero"`
	Until   time.Time `json:"until,omitzero"`
	Needs   []string  `json:"needs,omitempty" maxItems:"16" doc:"KIND/NAME of documents that a node puts into force first"`
}

// RolloutPlan sends a version out in waves: the canaries, then each share, then all.
type RolloutPlan struct {
	Canaries  []string           `json:"canaries,omitempty" maxItems:"1024" doc:"site codes, each meaning that site alone, or labels"`
	Shares    []int              `json:"shares,omitempty" maxItems:"6" doc:"per cent of all sites, ascending"`
	Watch     time.Duration      `json:"watch_ns,omitempty" doc:"for how long each wave has to be well; absent: 5 minutes"`
	Limits    map[string]float64 `json:"limits,omitempty" doc:"alerts (times the usual, 3), drops (points, 0.1), cpu (points, 10), refused (sites, 0), ailing (sites, 0)"`
	OnFailure string             `json:"on_failure,omitempty" enum:",pause,rollback"`
}

// Rollout is how far a version has come.
type Rollout struct {
	Version   uint64        `json:"version"`
	Base      uint64        `json:"base" doc:"in force where it has not arrived; 0: nothing"`
	State     string        `json:"state" enum:"running,paused,finished,rolled-back,replaced"`
	Waves     []RolloutWave `json:"waves"`
	Watch     time.Duration `json:"watch_ns"`
	OnFailure string        `json:"on_failure" enum:"pause,rollback"`
	Gate      []GateReading `json:"gate" doc:"when a wave last passed or failed"`
}

// RolloutWave is one wave. Its sites name it in PolicySite.
type RolloutWave struct {
	Share  int       `json:"share" doc:"per cent of all sites reached with it; 0: canaries"`
	Opened time.Time `json:"opened,omitzero"`
	Passed time.Time `json:"passed,omitzero"`
}

// GateReading is one measure of a gate, which fails when its value is over its limit.
type GateReading struct {
	Measure string   `json:"measure" enum:"alerts,drops,cpu,refused,ailing,stalled"`
	Value   float64  `json:"value"`
	Limit   float64  `json:"limit"`
	Sites   []string `json:"sites,omitempty" doc:"to blame"`
}

// PolicyCheckRequest is a document that is judged where it would go, and not signed.
type PolicyCheckRequest struct {
	PolicyRequest
	DryRun bool `json:"dry_run,omitempty" doc:"also try it on each site's recent traffic: rule sets, indicators and block lists"`
}

// PolicyCheck is what would come of a document.
type PolicyCheck struct {
	Changes PolicyChanges  `json:"changes"`
	CostMax uint64         `json:"cost_max"`
	Sites   []SiteCheck    `json:"sites"`
	Table   *table.Summary `json:"table,omitempty" doc:"of a draft that is a table"`
}

// SiteCheck is what one site would do with a document.
type SiteCheck struct {
	Site   string  `json:"site"`
	State  string  `json:"state" enum:"accepts,refuses,holds,unknown"`
	Reason string  `json:"reason,omitempty"`
	Wave   int     `json:"wave,omitempty" doc:"from 1"`
	Cost   uint64  `json:"cost,omitempty" doc:"steps a packet, of all its rule sets together"`
	DryRun *DryRun `json:"dry_run,omitempty"`
}

// DryRun counts the alerts in a sample of traffic, before repeats are folded; for a block list, the packets dropped.
type DryRun struct {
	Packets uint64      `json:"packets"`
	Before  uint64      `json:"before" doc:"by what is in force"`
	After   uint64      `json:"after"`
	PerDay  *uint64     `json:"per_day,omitempty" doc:"after, scaled to all traffic and a day; absent when the sample covers less than a minute"`
	Hits    []DryRunHit `json:"hits,omitempty" doc:"the rules or entries whose counts change most"`
}

// DryRunHit is one rule or entry in a dry run.
type DryRunHit struct {
	What   string `json:"what"`
	Before uint64 `json:"before"`
	After  uint64 `json:"after"`
}

// PolicyDrift is the difference between what was issued and what nodes run when they are asked.
type PolicyDrift struct {
	Nodes    int            `json:"nodes" doc:"that answered"`
	Findings []DriftFinding `json:"findings"`
}

// DriftFinding is one difference.
type DriftFinding struct {
	Site     string `json:"site"`
	Node     string `json:"node,omitempty"`
	Document string `json:"document,omitempty"`
	Finding  string `json:"finding" enum:"untrue,behind,stray,unknown" doc:"untrue: it has reported otherwise; stray: it runs what is not meant for it; unknown: it did not answer"`
	Detail   string `json:"detail"`
}

// PolicyAct is something done about a document.
type PolicyAct struct {
	Issuer  string `json:"issuer,omitempty" doc:"hold, release: needed where several sites issued one of that name"`
	Version uint64 `json:"version,omitempty" doc:"hold: the one to stay on, absent: the one in force; otherwise: refuse unless this is the newest"`
	Why     string `json:"why,omitempty" maxLength:"300" doc:"hold: the issuer reads it"`
}

// PolicyLabel names some sites.
type PolicyLabel struct {
	Label string   `json:"label" minLength:"1" maxLength:"40"`
	Sites []string `json:"sites,omitempty" maxItems:"1024" doc:"none: the label is forgotten"`
}

// PolicyRepair has sites put their documents into force anew.
type PolicyRepair struct {
	Sites []string `json:"sites" minItems:"1" maxItems:"1024"`
}
