package api

import (
	"fmt"
	"iter"
	"math"
	"time"

	"fengsui/federation/topology"
	"fengsui/internal/ability"
)

// TopologySite is one site and all sites below it. RouteTopology returns the answering site as the root.
type TopologySite struct {
	Site string `json:"site"`
	Name string `json:"name"`
	// Parent is the site to which this site's uplink is connected.
	Parent string `json:"parent,omitempty" doc:"where it holds its line"`
	// Link is the state of the site's uplink: "online", "offline", or "never" if it has never connected. It is
	// "unknown" if a site on the way to it is not online, and "self" for the answering site.
	Link       string            `json:"link" doc:"online, offline, never; unknown behind a site that is not online; self for the answering site"`
	Since      time.Time         `json:"since"` // when the uplink last changed its state
	Nodes      []TopologyNode    `json:"nodes"`
	Counts     map[string]uint64 `json:"counts,omitempty"` // records by class, as last reported by the site
	Children   []TopologySite    `json:"children"`
	ThirdParty bool              `json:"foreign,omitempty"` // a third-party platform
	Version    string            `json:"version,omitempty"` // version of its program
	TooOld     bool              `json:"too_old,omitempty" doc:"this release refuses its release: upgrade it"`
	OldVersion string            `json:"old_version,omitempty" doc:"with too_old: the version of the node that is too old"`

	AbilityLevel ability.Level `json:"ability_level,omitempty" doc:"the lowest of its nodes; absent if not known"`
	Lacks        []Ability     `json:"lacks,omitempty" doc:"what that level cannot do yet"`

	// Alerts counts all of the site's alerts. It is the sum of Counts["alarm"], which counts alerts of the two most
	// severe levels, and Counts["alert"], which counts the others.
	Alerts uint64 `json:"alerts" doc:"all its alerts: counts.alert and counts.alarm, which has those of the two worst levels"`

	Health SiteHealth `json:"health"`
	Limits SiteLimits `json:"limits,omitzero" doc:"what it cannot do, or has chosen not to do"`

	// Carrier is empty while the site is not reachable, and for a release that does not report it.
	Carrier string `json:"carrier,omitempty" doc:"how the link to its parent travels: udp, tcp, proxy for TCP through an HTTP proxy, or files"`
	// Files is known only at the two ends of the link.
	Files *FileLink `json:"files,omitempty" doc:"the link to its parent, if that is made of files"`

	// Probe marks a site that only monitors; its users and cases are at its parent.
	Probe       bool           `json:"probe,omitempty"`
	Key         string         `json:"key,omitempty" doc:"fingerprint of the site's key"`
	ClockOffset *time.Duration `json:"offset_ns,omitempty" doc:"its clock minus its parent's"`
	// ClockSkewed is set if ClockOffset is too large.
	ClockSkewed bool `json:"clock_off,omitempty" doc:"that is too much"`
	// Backlog counts the records that the site has yet to deliver to its parent, as last reported.
	Backlog uint64 `json:"backlog,omitempty" doc:"records that its parent lacks, as it last told"`

	// TopologyVersion is the version of the topology document that the site follows. That signed document assigns each
	// site its parent.
	TopologyVersion uint64 `json:"chart,omitempty" doc:"version of the chart that it goes by"`
	// Place is the site's entry in the topology document.
	Place *topology.Place `json:"place,omitempty" doc:"what was ordered about it"`
	// Role says in which capacity the site named by Parent serves as this site's uplink: as its assigned parent, as the
	// next parent to which it is moving, as a backup, or as the top site, which takes urgent data directly if no parent
	// answers. Role is set only if Place is.
	Role topology.Role `json:"role,omitempty" doc:"with a place, what the site at which it holds its line is to it: parent, next, backup or direct"`
	// MoveError is the reason why the site has not moved to its newly assigned parent.
	MoveError string `json:"trouble,omitempty" doc:"why it has not gone to its next parent"`
}

// Ability is something that sites can do from some level on.
type Ability struct {
	Name string  `json:"name"`
	Text Wording `json:"text"`
}

// ListLacking returns the abilities that a level lacks.
func ListLacking(level ability.Level) (list []Ability) {
	for _, a := range level.ListLacking() {
		list = append(list, Ability{Name: a.Name(), Text: Wording(a.Describe())})
	}
	return list
}

// States of a site's health. All but SiteOK are also levels of its problems.
const (
	SiteStuck    = "stuck"    // its alerts do not reach its ledger, or are not accepted by its parent
	SiteBlind    = "blind"    // attacks go unnoticed there
	SiteDegraded = "degraded" // a health check fails there
	SiteUnknown  = "unknown"  // it reports no health, or is unreachable
	SiteOK       = "ok"

	SiteWarning = "warning" // the level of a problem that does not change the state
)

// SiteHealth is the health of a site, over all its nodes.
type SiteHealth struct {
	State string `json:"state" enum:"stuck,blind,degraded,unknown,ok"`
	// Reported is false if the site sends no health data.
	Reported bool `json:"reported" doc:"false: the site tells no figures, as older releases and third-party platforms do"`
	Stale    bool `json:"stale,omitempty" doc:"the site is not online, and this is its last report"`
	// Waiting counts the records that have not reached the site's ledger yet.
	Waiting     uint64        `json:"waiting" doc:"records outside its ledger"`
	Captures    int           `json:"captures" doc:"capture sources that run"`
	Inputs      int           `json:"inputs" doc:"log inputs that run"`
	Rules       int           `json:"rules" doc:"signatures, Sigma rules and scenarios in force"`
	Indicators  int           `json:"indicators"`
	Blocked     int           `json:"blocked"`                                   // entries of the block lists in force
	Enforcement string        `json:"enforcement" enum:"on,off,failing,unknown"` // of those block lists
	Problems    []SiteProblem `json:"problems" doc:"the worst first"`

	// Releases before 0.5.0 report none of these.
	NoBackup          bool      `json:"no_backup,omitempty" doc:"none of its running nodes has made a backup"`
	LastBackup        time.Time `json:"last_backup,omitzero"`
	RulesIssued       time.Time `json:"rules_issued,omitzero" doc:"when the newest rule set in force there was issued"`
	CertificateExpiry time.Time `json:"certificate_expiry,omitzero" doc:"the first of the site's, the root's and the console's"`
}

// SiteProblem is one problem at a site.
type SiteProblem struct {
	ID     string  `json:"id" doc:"of a health check or a blind spot"`
	Level  string  `json:"level" enum:"stuck,blind,degraded,unknown,warning"`
	Node   string  `json:"node,omitempty"`
	Title  Wording `json:"title"`
	Detail string  `json:"detail,omitempty"`
	HealthCode
	Text Wording `json:"text,omitzero" doc:"the detail, written from the code; absent if the code has no sentence here"`

	Since time.Time `json:"since,omitzero" doc:"when the site first saw it; a restart of the site forgets that"`
}

// SiteAction is one cause that needs a person, with all the sites that have it.
type SiteAction struct {
	ID     string         `json:"id"`
	Level  string         `json:"level" enum:"stuck,blind,degraded,unknown,warning" doc:"the worst at any of its sites"`
	Title  Wording        `json:"title"`
	Remedy Wording        `json:"remedy"`
	Since  time.Time      `json:"since,omitzero" doc:"the earliest that is known of its sites"`
	Sites  []AffectedSite `json:"sites"`
}

// AffectedSite is a site that has the cause of a SiteAction.
type AffectedSite struct {
	Site   string    `json:"site"`
	Name   string    `json:"name,omitempty"`
	Node   string    `json:"node,omitempty"`
	Since  time.Time `json:"since,omitzero"`
	Detail string    `json:"detail,omitempty"`
	HealthCode
	Text Wording `json:"text,omitzero" doc:"the detail, written from the code; absent if the code has no sentence here"`
}

// TopologyNode is one node of a site, as last reported by the site.
type TopologyNode struct {
	Name    string `json:"name"`
	Addr    string `json:"addr"`
	Alive   bool   `json:"alive"`
	Leader  bool   `json:"leader"`
	Version string `json:"version,omitempty"`
}

// IsReachable reports whether the site is online or is the answering site, so that its data is current.
func (s TopologySite) IsReachable() bool { return s.Link == "online" || s.Link == "self" }

// All iterates over the site and the sites below it in breadth-first order, so parents come first.
func (s TopologySite) All() iter.Seq[TopologySite] {
	return func(yield func(TopologySite) bool) {
		queue := []TopologySite{s}
		for len(queue) > 0 {
			site := queue[0]
			if !yield(site) {
				return
			}
			queue = append(queue[1:], site.Children...)
		}
	}
}

// Find returns the site with the given code, or the zero value if the tree has none.
func (s TopologySite) Find(code string) TopologySite {
	for site := range s.All() {
		if site.Site == code {
			return site
		}
	}
	return TopologySite{}
}

// SiteLimits says what a site cannot do, or has chosen not to do, for the answering site. It covers every link between
// the two, and is kept while the site is offline. The zero value is a site without limits.
//
// Whatever waits for another site, or sends something to it, asks this description.
type SiteLimits struct {
	ByFiles bool          `json:"by_files,omitempty" doc:"a link on the way is made of files, so it answers no queries"`
	OneWay  bool          `json:"one_way,omitempty" doc:"nothing reaches it from here"`
	Delay   time.Duration `json:"delay_ns,omitempty" doc:"how long the links of files on the way may be silent"`

	DeclinesBlocking bool `json:"declines_blocking,omitempty" doc:"it has chosen not to block"`
}

// AwaitedDelayMax is the longest delay of a site that a command still waits for.
const AwaitedDelayMax = 15 * time.Minute

// Behind returns the limits of a site whose parent has the given limits. Those of links are inherited, choices are not.
func (l SiteLimits) Behind(parent SiteLimits) SiteLimits {
	l.ByFiles = l.ByFiles || parent.ByFiles
	l.OneWay = l.OneWay || parent.OneWay
	l.Delay += parent.Delay
	return l
}

// AnswersWithin reports whether the site, if it is online, can confirm what it is sent within the given time.
func (l SiteLimits) AnswersWithin(d time.Duration) bool { return !l.OneWay && l.Delay <= d }

// CanBeAsked reports whether a query reaches the site now.
func (s TopologySite) CanBeAsked() bool { return s.IsReachable() && !s.Limits.ByFiles }

// DescribeDelivery says why a policy, order or decision does not reach the site at once. It returns "" if it does, or if
// the site is not known.
func (s TopologySite) DescribeDelivery() string {
	switch {
	case s.Site == "":
		return ""
	case s.Limits.OneWay:
		return fmt.Sprintf("%s is behind a one-way link and cannot receive this, so tell it by another way", s.Site)
	case s.Limits.ByFiles && s.Limits.Delay > time.Hour:
		hours := int(math.Ceil(s.Limits.Delay.Hours()))
		return fmt.Sprintf("%s gets this with the next files, which may take %d hours", s.Site, hours)
	case !s.IsReachable():
		return fmt.Sprintf("%s is offline, and gets this when it is back", s.Site)
	case s.Limits.ByFiles:
		return fmt.Sprintf("%s gets this with the next files", s.Site)
	}
	return ""
}

// DescribeBlockDelivery is like DescribeDelivery, for an order to block.
func (s TopologySite) DescribeBlockDelivery() string {
	if s.Limits.DeclinesBlocking {
		return fmt.Sprintf("%s has chosen not to block, so this has no effect there", s.Site)
	}
	return s.DescribeDelivery()
}

// DescribeArrival says why the site's new records do not arrive here at once. It returns "" if they do, or if the site
// is not known.
func (s TopologySite) DescribeArrival() string {
	switch {
	case s.Site == "":
		return ""
	case s.Limits.ByFiles && s.Limits.Delay > time.Hour:
		hours := int(math.Ceil(s.Limits.Delay.Hours()))
		return fmt.Sprintf("the records of %s come with its next files, which may take %d hours", s.Site, hours)
	case !s.IsReachable():
		return fmt.Sprintf("%s is offline, and its records come when it is back", s.Site)
	case s.Limits.ByFiles:
		return fmt.Sprintf("the records of %s come with its next files", s.Site)
	}
	return ""
}

// SignedTopology is a signed topology document as PEM text.
type SignedTopology struct {
	PEM string `json:"pem" maxLength:"900000"`
}

// Normalize fills in the defaults and rejects inconsistent fields. An invite enrols either a child site or a further
// node of this site. Approve admits an invited site without waiting for an operator's approval.
func (r *InviteRequest) Normalize() error {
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
		return Problemf(CodeBadRequest, "", "an invite lasts between a minute and %d days, not %v",
			int(maxInviteTTL.Hours()/24), r.TTL)
	}
	return nil
}

// CarrierFiles is the carrier of a link that is made of files.
const CarrierFiles = "files"

// Folders describes the links of a site that are made of files.
type Folders struct {
	Site    string            `json:"site"`
	Node    string            `json:"node" doc:"the node that reads and writes the files: the site's leader"`
	Links   []FileLink        `json:"links"`
	Counts  map[string]uint64 `json:"counts" doc:"files by outcome: taken, repeated, ignored, refused, waiting"`
	Notices []FileNotice      `json:"notices" doc:"the most recent files that were not taken in"`
	Error   string            `json:"error,omitempty" doc:"why a folder cannot be read"`
}

// FileLink describes the exchange of files with one neighbour.
type FileLink struct {
	Site   string `json:"site"`
	Parent bool   `json:"parent,omitempty" doc:"that site is the parent"`
	OneWay bool   `json:"one_way,omitempty" doc:"files go up, and none come down"`
	Silent bool   `json:"silent,omitempty" doc:"no file has come within folders.silence"`
	Error  string `json:"error,omitempty" doc:"why files cannot be written"`

	Received time.Time `json:"received,omitzero" doc:"when the last file was taken in"`
	AsOf     time.Time `json:"as_of,omitzero" doc:"when the neighbour wrote its newest file; later losses are unknown"`
	Written  time.Time `json:"written,omitzero" doc:"when the last file was written"`
	FilesIn  uint64    `json:"files_in"`
	FilesOut uint64    `json:"files_out"`

	OutboxFiles int   `json:"outbox_files" doc:"written files that still lie in the folder"`
	OutboxBytes int64 `json:"outbox_bytes"`

	Missing        []string `json:"missing" doc:"what the neighbour has written and this site lacks, as NAME:RANGES"`
	MissingRecords uint64   `json:"missing_records" doc:"how many records of the ledger that is"`
	Queued         []string `json:"queued" doc:"what waits here to be written again, as NAME:RANGES"`

	// CanResendSince is set for a one-way child whose release takes ResendRequest.Since.
	CanResendSince bool      `json:"can_resend_since,omitempty" doc:"the neighbour can write everything since a time again"`
	CompleteAsOf   time.Time `json:"complete_as_of,omitzero" doc:"nothing is missing that it wrote until then, by its clock"`
}

// FileNotice names a file that was not taken in.
type FileNotice struct {
	Time    time.Time `json:"time"`
	File    string    `json:"file"`
	From    string    `json:"from,omitempty" doc:"the site that the file names as its sender"`
	Outcome string    `json:"outcome" doc:"repeated, ignored, refused or waiting"`
	Reason  string    `json:"reason"`
}

// ResendRequest asks a site to write data to files again.
type ResendRequest struct {
	Site   string   `json:"site" maxLength:"32" doc:"the neighbour that lacks it"`
	Ranges []string `json:"ranges,omitempty" maxItems:"2048" doc:"as the neighbour lists them under missing"`
	All    bool     `json:"all,omitempty" doc:"everything that was ever written for it, in place of ranges"`

	Since time.Time `json:"since,omitzero" doc:"everything that was written for it since then, in place of ranges"`
}
