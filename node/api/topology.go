package api

import (
	"iter"
	"time"

	"fengsui/federation/topology"
)

// TopologySite is one site and everything below it. RouteTopology answers with the own site as root.
type TopologySite struct {
	Site       string            `json:"site"`
	Name       string            `json:"name"`
	Parent     string            `json:"parent,omitempty" doc:"where it holds its line"`
	Link       string            `json:"link" doc:"online, offline, never; unknown behind a site that is not online; self for the answering site"`
	Since      time.Time         `json:"since"`
	Nodes      []TopologyNode    `json:"nodes"`
	Counts     map[string]uint64 `json:"counts,omitempty"` // records by class, as the site last told
	Children   []TopologySite    `json:"children"`
	ThirdParty bool              `json:"foreign,omitempty"` // a platform of another maker
	Version    string            `json:"version,omitempty"` // of its program
	TooOld     bool              `json:"too_old,omitempty" doc:"its release cannot deliver records: upgrade it"`
	Alerts     uint64            `json:"alerts" doc:"all its alerts: counts.alert and counts.alarm, which has those of the two worst levels"`

	Health SiteHealth `json:"health"`

	Probe    bool           `json:"probe,omitempty"`
	Key      string         `json:"key,omitempty" doc:"fingerprint of the site's key"`
	Offset   *time.Duration `json:"offset_ns,omitempty" doc:"its clock minus its parent's"`
	ClockOff bool           `json:"clock_off,omitempty" doc:"that is too much"`
	Backlog  uint64         `json:"backlog,omitempty" doc:"records that its parent lacks, as it last told"`

	TopologyVersion uint64          `json:"chart,omitempty" doc:"version of the chart that it goes by"`
	Place           *topology.Place `json:"place,omitempty" doc:"what was ordered about it"`
	Role            topology.Role   `json:"role,omitempty" doc:"with a place, what the site at which it holds its line is to it: parent, next, backup or direct"`
	MoveError       string          `json:"trouble,omitempty" doc:"why it has not gone to its next parent"`
}

// States of a site's health. All but SiteOK are also levels of its problems.
const (
	SiteStuck    = "stuck"    // its alerts do not get into its ledger, or are not let up
	SiteBlind    = "blind"    // attacks go unnoticed there
	SiteDegraded = "degraded" // a health check fails there
	SiteUnknown  = "unknown"  // it reports nothing, or cannot be heard now
	SiteOK       = "ok"

	SiteWarning = "warning" // the level of a problem that leaves the state alone
)

// SiteHealth is how a site works, over all its nodes.
type SiteHealth struct {
	State       string        `json:"state" enum:"stuck,blind,degraded,unknown,ok"`
	Reported    bool          `json:"reported" doc:"false: the site tells no figures, as older releases and third-party platforms do"`
	Stale       bool          `json:"stale,omitempty" doc:"the site is not online, and this is its last report"`
	Waiting     uint64        `json:"waiting" doc:"records outside its ledger"`
	Captures    int           `json:"captures" doc:"capture sources that run"`
	Inputs      int           `json:"inputs" doc:"log inputs that run"`
	Rules       int           `json:"rules" doc:"signatures, Sigma rules and scenarios in force"`
	Indicators  int           `json:"indicators"`
	Blocked     int           `json:"blocked"`
	Enforcement string        `json:"enforcement" enum:"on,off,failing,unknown"`
	Problems    []SiteProblem `json:"problems" doc:"the worst first"`
}

// SiteProblem is one thing that is wrong at a site.
type SiteProblem struct {
	ID     string  `json:"id" doc:"of a health check or a blind spot"`
	Level  string  `json:"level" enum:"stuck,blind,degraded,unknown,warning"`
	Node   string  `json:"node,omitempty"`
	Title  Wording `json:"title"`
	Detail string  `json:"detail,omitempty"`
}

// TopologyNode is one node of a site, as the site last told.
type TopologyNode struct {
	Name    string `json:"name"`
	Addr    string `json:"addr"`
	Alive   bool   `json:"alive"`
	Leader  bool   `json:"leader"`
	Version string `json:"version,omitempty"`
}

// IsReachable tells whether what is said of the site is of now.
func (s TopologySite) IsReachable() bool { return s.Link == "online" || s.Link == "self" }

// All goes through the site and those below it, parents first.
func (s TopologySite) All() iter.Seq[TopologySite] {
	return func(yield func(TopologySite) bool) {
		for queue := []TopologySite{s}; len(queue) > 0 && yield(queue[0]); {
			queue = append(queue[1:], queue[0].Children...)
		}
	}
}

// Find returns a site of the tree; an empty one when there is none of that code.
func (s TopologySite) Find(code string) TopologySite {
	for site := range s.All() {
		if site.Site == code {
			return site
		}
	}
	return TopologySite{}
}

// SignedTopology is a chart as text that proves itself.
type SignedTopology struct {
	PEM string `json:"pem" maxLength:"900000"`
}

// Complete puts in what was left out, and refuses what does not go together.
func (r *InviteRequest) Complete() error {
	switch {
	case r.Purpose == "site" && r.Site == "":
		return Problemf(CodeBadRequest, "", "an invite for a site needs the site's code")
	case r.Purpose == "node" && (r.Site != "" || r.Approve):
		return Problemf(CodeBadRequest, "", "an invite for a node takes neither site nor approve")
	}
	if r.TTL == 0 {
		r.TTL = defaultInviteTTL
	}
	if r.TTL < time.Minute || r.TTL > maxInviteTTL {
		return Problemf(CodeBadRequest, "", "an invite lasts between a minute and %d days, not %v", int(maxInviteTTL.Hours()/24), r.TTL)
	}
	return nil
}
