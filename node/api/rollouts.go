package api

import (
	"time"

	"fengsui/analyze/document/table/outline"
)

// PolicyTerms define where and when a policy is in force, and which other policies it needs. The policy applies to a
// site only if the site is among the policy's targets and also matches Tiers and Labels, if those are given.
type PolicyTerms struct {
	Tiers []string `json:"tiers,omitempty" maxItems:"3" enum:"province,city,county"`
	// Labels selects the sites that have one of these labels when the policy is signed.
	Labels []string `json:"labels,omitempty" maxItems:"16" doc:"the sites that have one of them when it is signed"`
	// Binding limits what sites below may do. A site cannot stay on an older version of a "mandatory" policy. A
	// "default" policy gives way to a policy of the same name whose issuer is closer to the site.
	Binding string    `json:"binding,omitempty" enum:",mandatory,default" doc:"mandatory: no site may hold it; default: a nearer site's own of the same name replaces it"`
	From    time.Time `json:"from,omitzero" format:"future-time"`
	Until   time.Time `json:"until,omitzero" format:"expiry"`
	// Needs lists the policies, as KIND/NAME, that a node must apply before this one.
	Needs []string `json:"needs,omitempty" maxItems:"16" doc:"KIND/NAME of documents that a node puts into force first"`
}

// RolloutPlan issues a version in waves: first to the canary sites, then to each of the percentages of sites in Shares,
// then to all sites.
type RolloutPlan struct {
	// Canaries lists site codes or labels. A site code stands for that site only, without the sites below it.
	Canaries []string `json:"canaries,omitempty" maxItems:"1024" doc:"site codes, each meaning that site alone, or labels"`
	Shares   []int    `json:"shares,omitempty" maxItems:"6" doc:"per cent of all sites, ascending"`
	// ObservationPeriod is how long each wave must stay healthy before the next begins.
	ObservationPeriod time.Duration `json:"watch_ns,omitempty" doc:"for how long each wave has to be well; absent: 5 minutes"`
	// Limits holds the thresholds of the health gate, the check that each wave must pass. The keys and their defaults
	// are:
	//
	// "alerts" is the number of alerts as a multiple of the usual number (3). "drops" and "cpu" are the increases in
	// dropped packets (0.1) and in processor use (10), in percentage points. "refused" and "ailing" are the numbers of
	// sites that refused the version (0) and that have a node which started failing (0).
	Limits    map[string]float64 `json:"limits,omitempty" doc:"alerts (times the usual, 3), drops (points, 0.1), cpu (points, 10), refused (sites, 0), ailing (sites, 0)"`
	OnFailure string             `json:"on_failure,omitempty" enum:",pause,rollback"`
}

// Rollout is the progress of a version's roll-out.
type Rollout struct {
	Version uint64 `json:"version"`
	// Base is the version in force at the sites that the roll-out has not reached, or 0 if there is none.
	Base              uint64        `json:"base" doc:"in force where it has not arrived; 0: nothing"`
	State             string        `json:"state" enum:"running,paused,finished,rolled-back,replaced"`
	Waves             []RolloutWave `json:"waves"`
	ObservationPeriod time.Duration `json:"watch_ns"`
	OnFailure         string        `json:"on_failure" enum:"pause,rollback"`
	// Gate holds the health measurements from the last time that a wave passed or failed.
	Gate []GateReading `json:"gate" doc:"when a wave last passed or failed"`
}

// RolloutWave is one wave. PolicySite.Wave assigns sites to it.
type RolloutWave struct {
	// Share is the percentage of all sites that have the version once this wave is open. It is 0 for the canary wave.
	Share  int       `json:"share" doc:"per cent of all sites reached with it; 0: canaries"`
	Opened time.Time `json:"opened,omitzero"`
	Passed time.Time `json:"passed,omitzero"`
}

// GateReading is one measurement of a wave's health gate. The gate fails when the value exceeds the limit. Measure is a
// key of RolloutPlan.Limits, or "stalled" for the sites for which the wave has waited too long.
type GateReading struct {
	Measure string  `json:"measure" enum:"alerts,drops,cpu,refused,ailing,stalled"`
	Value   float64 `json:"value"`
	Limit   float64 `json:"limit"`
	// Sites lists the sites responsible for the value.
	Sites []string `json:"sites,omitempty" doc:"to blame"`
}

// PolicyCheckRequest requests that the target sites evaluate a policy, without signing it.
type PolicyCheckRequest struct {
	PolicyRequest
	DryRun bool `json:"dry_run,omitempty" doc:"also try it on each site's recent traffic: rule sets, indicators and block lists"`
}

// PolicyCheck is the predicted effect of a policy. CostMax is the highest SiteCheck.Cost that a node allows.
type PolicyCheck struct {
	Changes PolicyChanges `json:"changes"`
	CostMax uint64        `json:"cost_max"`
	Sites   []SiteCheck   `json:"sites"`
	// Table summarizes the draft policy, if it was submitted as a table.
	Table *outline.Summary `json:"table,omitempty" doc:"of a draft that is a table"`
}

// SiteCheck is the predicted effect of a policy at one site.
type SiteCheck struct {
	Site string `json:"site"`
	// State is the site's predicted response. "holds" means that a user has pinned the site to an earlier version.
	State  string `json:"state" enum:"accepts,refuses,holds,unknown,declined"`
	Reason string `json:"reason,omitempty"`
	// Wave is the roll-out wave that includes the site, counted from 1.
	Wave int `json:"wave,omitempty" doc:"from 1"`
	// Cost is the number of evaluation steps per packet, over all of the site's rule sets.
	Cost   uint64  `json:"cost,omitempty" doc:"steps a packet, of all its rule sets together"`
	DryRun *DryRun `json:"dry_run,omitempty"`

	Skipped SkippedBlocks `json:"skipped,omitzero" doc:"the entries of a block list that the site would not block"`
}

// SkippedBlocks counts the entries of a block list that a site does not block, or not wholly.
type SkippedBlocks struct {
	List    string         `json:"list,omitempty" doc:"issuer/name"`
	Spared  int            `json:"spared" doc:"they cover its own networks, gateways, resolvers or links"`
	Refused int            `json:"refused" doc:"they are invalid, or do not fit"`
	Entries []SkippedBlock `json:"entries" doc:"the first 100 of each kind"`
}

// SkippedBlock is one such entry.
type SkippedBlock struct {
	Line   int    `json:"line"`
	Entry  string `json:"entry"`
	Spared bool   `json:"spared,omitempty"`
	Reason string `json:"reason"`
}

// DryRun counts the alerts in a sample of traffic, before repeats are aggregated. For a block list it counts the
// dropped packets. Before is the count under the current policies, and After the count with the draft.
type DryRun struct {
	Packets uint64 `json:"packets"`
	Before  uint64 `json:"before" doc:"by what is in force"`
	After   uint64 `json:"after"`
	// PerDay extrapolates After from the sample to one day of all traffic. It is nil if the sample covers less than a
	// minute.
	PerDay *uint64     `json:"per_day,omitempty" doc:"after, scaled to all traffic and a day; absent when the sample covers less than a minute"` //nolint:lll // a tag cannot be wrapped
	Hits   []DryRunHit `json:"hits,omitempty" doc:"the rules or entries whose counts change most"`
}

// DryRunHit is one rule or entry in a dry run.
type DryRunHit struct {
	RuleOrEntry string `json:"what"`
	Before      uint64 `json:"before"`
	After       uint64 `json:"after"`
}

// PolicyDrift is the difference between the issued policies and those that nodes report as running.
type PolicyDrift struct {
	// Nodes is the number of nodes that answered.
	Nodes    int            `json:"nodes" doc:"that answered"`
	Findings []DriftFinding `json:"findings"`
}

// DriftFinding is one difference.
type DriftFinding struct {
	Site     string `json:"site"`
	Node     string `json:"node,omitempty"`
	Document string `json:"document,omitempty"`
	// Finding is "untrue" if the node runs something other than it reported earlier, and "behind" if it lacks the
	// newest version. It is "stray" if the node runs a policy that does not target it, and "unknown" if the node did
	// not answer.
	Finding string `json:"finding" enum:"untrue,behind,stray,unknown" doc:"untrue: it has reported otherwise; stray: it runs what is not meant for it; unknown: it did not answer"`
	Detail  string `json:"detail"`
}

// PolicyAction holds the parameters of an action on a policy. One such action is a hold, which keeps a site on one
// version until the hold is released.
//
// For a hold, Version is the version to keep, by default the one in force, and Why is shown to the policy's issuer. For
// other actions, Version is the expected newest version, and the action is refused if it is not the newest.
type PolicyAction struct {
	// Issuer selects the policy for a hold or a release, if several sites have issued a policy of that name.
	Issuer  string `json:"issuer,omitempty" doc:"hold, release: needed where several sites issued one of that name"`
	Version uint64 `json:"version,omitempty" doc:"hold: the one to stay on, absent: the one in force; otherwise: refuse unless this is the newest"`
	Why     string `json:"why,omitempty" maxLength:"300" doc:"hold: the issuer reads it"`
}

// PolicyLabel assigns a label to a set of sites. An empty set deletes the label.
type PolicyLabel struct {
	Label string   `json:"label" minLength:"1" maxLength:"40"`
	Sites []string `json:"sites,omitempty" maxItems:"1024" doc:"none: the label is forgotten"`
}

// PolicyRepair makes sites apply their policies again.
type PolicyRepair struct {
	Sites []string `json:"sites" minItems:"1" maxItems:"1024"`
}

// PolicyTally accounts for the sites at which the newest version of a policy is wanted. Wanted is the sum of the other
// counts. A site at which the policy has ended is in none of them.
type PolicyTally struct {
	Wanted   int `json:"wanted"`
	InForce  int `json:"in_force"`
	OnItsWay int `json:"on_its_way" doc:"it has not arrived, or waits for its wave, its start or another policy"`
	Declined int `json:"declined" doc:"the site holds another version, or takes no such policies"`
	Refused  int `json:"refused"`
}

// RuleRetraction counts the hosts with evidence from the rules that the last change of a policy has withdrawn.
type RuleRetraction struct {
	Version   uint64   `json:"version" doc:"of the policy"`
	Hosts     int      `json:"hosts" doc:"open or contained hosts whose verdict rests only on those rules"`
	Kept      int      `json:"kept" doc:"hosts that have other evidence too, or are confirmed"`
	Retracted int      `json:"retracted" doc:"hosts that this call has closed as false positives"`
	Rules     []string `json:"rules" doc:"the titles of the first five rules that the hosts rest on"`
}

// RuleRetractionRequest retracts the verdicts that a RuleRetraction has counted.
type RuleRetractionRequest struct {
	Version uint64 `json:"version,omitempty" doc:"refuse unless this is the newest version"`
	Text    string `json:"text,omitempty" maxLength:"1000" doc:"the reason"`
}
