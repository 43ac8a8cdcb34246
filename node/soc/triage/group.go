package triage

import (
	"cmp"
	"encoding/hex"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/category"
	"fengsui/analyze/correlate"
	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/infra/alertkind"
)

const (
	// topic is the subject under which analyst actions on alert groups are logged.
	topic = "triage"
	day   = 24 * time.Hour
	// DayOffset is the UTC offset at which the days of groups begin. It is Beijing time and not configurable, because
	// all sites must use the same day boundaries.
	DayOffset = chinatime.Offset
	dayLayout = "20060102"
	// ActRetention is how long the recorded analyst actions (acts) on a group are kept after the group's day. It is
	// long enough for an annual inspection.
	ActRetention = 400 * day
	// hashBytes is large enough that an attacker cannot find an address whose alerts collide with a group marked as a
	// false positive.
	hashBytes = 10
)

// GroupKey holds the fields that the alerts of a group have in common, besides site and day.
type GroupKey struct {
	Detector  string `json:"detector"`
	Rule      string `json:"rule,omitempty" doc:"a signature's sid, a Sigma rule's id"`
	Indicator string `json:"indicator,omitempty"`
	// Entity is the host or user that the alerts concern, when it is not identified by an address.
	Entity string `json:"entity,omitempty" doc:"whom it is about where that is no address"`
	Source string `json:"source,omitempty"`
	Target string `json:"target,omitempty"`
}

// Group aggregates the alerts of one site and one day that have the same key. Its descriptive fields come from the
// newest alert. A group is built from one of two sources: the alerts in the ledger (the site's replicated state), or
// the event store (the searchable archive of events), which supplies fewer details.
type Group struct {
	ID     ID            `json:"id" doc:"the same at every tier"`
	Origin identity.Site `json:"origin"`
	GroupKey
	Roles // the attacker, the victim and the outcome of the attack

	Called Called `json:"called,omitempty" enum:"controller,mining_pool,service" doc:"what the victim calls"`
	// OutcomeFrom is set if another group, with the same attacker and victim, has shown that this attack succeeded. It
	// is the ID of that group.
	OutcomeFrom ID     `json:"outcome_from,omitempty" doc:"the group between the same two that has raised its outcome"`
	Level       int    `json:"level" doc:"1 critical to 4 low"`
	Msg         string `json:"msg"`
	TitleZH     string `json:"title_zh,omitempty" doc:"the rule's Chinese title"`
	Author      string `json:"author,omitempty" doc:"of the rule"`
	Category    string `json:"category,omitempty"`
	Port        uint16 `json:"port,omitempty" doc:"of the target"`
	SourcePort  uint16 `json:"source_port,omitempty" doc:"of the newest alert"`
	// Zone and Asset describe the endpoint that belongs to the site.
	Zone  string    `json:"zone,omitempty" doc:"of the site's own end"`
	Asset string    `json:"asset,omitempty" doc:"what stands there"`
	Count uint64    `json:"count" doc:"matches, folded repeats included"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Received is when this site committed the newest alert. It is zero for groups from the event store.
	Received time.Time `json:"-"`
	// ReplicationDelay is the time from the detection of the newest alert until this site committed it.
	ReplicationDelay time.Duration `json:"climb_ns,omitempty" doc:"from the detection of the newest to its commit here; absent for groups from the event store"`
	// Status is the result of the analysts' actions on the group, such as its state and assignee.
	Status

	Stage      correlate.Stage `json:"stage,omitempty" doc:"of an attack, as far as its rule tells"`
	Techniques string          `json:"techniques,omitempty" doc:"of ATT&CK, with spaces between"`
	// Buckets holds the group's category in each of the classifications that standards prescribe.
	category.Buckets

	OtherSenders bool `json:"other_senders,omitempty" doc:"not all of its alerts came from sender"`

	LowConfidence bool `json:"low_confidence,omitempty" doc:"its rule says that it often matches harmless traffic"`

	Payload string `json:"-"` // of the newest alert that quotes one; "" for groups from the event store
	Family  string `json:"-"` // malware family, if the rule names one
	CVEs    string `json:"cves,omitempty" doc:"the vulnerabilities that the rule names, with spaces between"`

	Causes   []ID      `json:"causes,omitempty" doc:"the groups from which it is derived; it is marked as false with them"`
	Variants []Variant `json:"-"` // of the alerts that have details; nil for groups from the event store

	Context *LogContext `json:"-"` // nil for traffic, and for groups from the event store

	Newest        uint64    `json:"-"` // number of the newest alert in this site's ledger
	Packet        time.Time `json:"-"` // timestamp of the newest alert; Last may instead be when it was detected
	listIndex     int       // 1-based index in recentGroups.list; 0 for groups from the event store
	activeMinutes minuteBitmap
	keys          derivedKeys // precomputed values for sorting and folding lists of groups
}

// Kind returns the kind of the group's alerts, as package alertkind defines it.
func (g *Group) Kind() string { return alertkind.Of(g.Detector, g.Category, g.Stage, g.Techniques) }

// FormatCreditedTitle returns the title of the group's rule with its author, for texts that have no field for the author.
func (g *Group) FormatCreditedTitle() (zh, en string) {
	return alert.CreditAuthorZH(cmp.Or(g.TitleZH, g.Msg), g.Author), alert.CreditAuthor(g.Msg, g.Author)
}

// ID identifies a group by site, day and a digest of its key, as in 440106-20261225-9f2c41d07be3a6558c10.
type ID string

// ComputeID returns the ID for g's site, day and key. Groups with the same ID are parts of one group, and mergeGroups
// combines them.
func (g *Group) ComputeID() ID { return NewID(g.Origin, g.Last, g.ComputeDigest()) }

// Digest tells the groups of one site and day apart.
type Digest [hashBytes]byte

// ComputeDigest returns the digest of a group's key.
func (k *GroupKey) ComputeDigest() Digest {
	quoted := make([]byte, 0, 128)
	for _, text := range [...]string{k.Detector, k.Rule, k.Indicator, k.Entity, k.Source, k.Target} {
		quoted = appendQuoted(quoted, text)
	}
	sum := gmcrypto.SM3(quoted)
	return Digest(sum[:hashBytes])
}

// appendQuoted is strconv.AppendQuote, and several times faster for texts that need no escapes.
func appendQuoted(b []byte, text string) []byte {
	for i := range len(text) {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			return strconv.AppendQuote(b, text)
		}
	}
	b = append(b, '"')
	b = append(b, text...)
	return append(b, '"')
}

// NewID returns the ID of a site's group on the day of at.
func NewID(site identity.Site, at time.Time, digest Digest) ID {
	return ID(site.String() + "-" + at.UTC().Add(DayOffset).Format(dayLayout) + "-" + hex.EncodeToString(digest[:]))
}

// ParseDigest returns the digest in an ID, or false if the ID is malformed.
func (id ID) ParseDigest() (Digest, bool) {
	digest, err := hex.DecodeString(string(id[strings.LastIndexByte(string(id), '-')+1:]))
	if err != nil || len(digest) != hashBytes {
		return Digest{}, false
	}
	return Digest(digest), true
}

// mergeGroups merges two parts of a group; a may be nil. Groups are shared among readers, so neither part is modified.
func mergeGroups(a, b *Group) *Group {
	if a == nil {
		return b
	}
	// Make b the newer part.
	if b.Last.Before(a.Last) {
		a, b = b, a
	}
	merged := *b
	for i, word := range a.activeMinutes {
		merged.activeMinutes[i] |= word
	}
	merged.Count = a.Count + b.Count
	// A lower level is more severe.
	merged.Level = min(a.Level, b.Level)
	merged.Payload = cmp.Or(b.Payload, a.Payload)
	merged.Causes = mergeCauses(a.Causes, b.Causes)
	merged.Variants = mergeVariants(a.Variants, b.Variants)
	merged.Context = a.Context.Merge(b.Context)
	// Roles holds the attacker and the victim. If the newer part does not identify them, keep those of the older part.
	if !b.Known() {
		merged.Roles = a.Roles
		merged.keys.pair = a.keys.pair
		merged.Called = a.Called
	}
	merged.OtherSenders = a.OtherSenders || b.OtherSenders || a.Sender != b.Sender
	// Proof is the evidence that a host is compromised, and Proves is its strength. Keep the stronger evidence, even if
	// it is the older one.
	if a.Proves.Exceeds(b.Proves) {
		merged.Proves = a.Proves
		merged.Proof = a.Proof
	}
	// ForwardedFor is set if the client claimed to forward for another host. Such a client may be a proxy for many
	// hosts, so a user must confirm before it is blocked. Keep the value even if the newer request made no such claim.
	merged.ForwardedFor = cmp.Or(b.ForwardedFor, a.ForwardedFor)
	// Keep the more severe outcome, together with the HTTP status that belongs to it.
	merged.Outcome = b.Outcome.Graver(a.Outcome)
	if merged.Outcome != b.Outcome {
		merged.HTTPStatus = a.HTTPStatus
	}
	if a.First.Before(b.First) {
		merged.First = a.First
	}
	return &merged
}

// asCase returns the key under which the group's acts (recorded analyst actions) are logged. Its Home is the
// group's site, and its Key is the rest of the ID.
func (id ID) asCase() actlog.Case {
	home, key, _ := strings.Cut(string(id), "-")
	return actlog.Case{Topic: topic, Home: identity.Site(home), Key: key}
}

// CaseOf returns the case under which the acts on a group are logged.
func CaseOf(id ID) actlog.Case { return id.asCase() }

// Site returns the site that raised the group's alerts.
func (id ID) Site() identity.Site { return id.asCase().Home }

func idOf(c actlog.Case) ID { return ID(c.Home.String() + "-" + c.Key) }

// ListDays returns the start of each day on which a site has one of these groups.
func ListDays(site identity.Site, groups []string) (days []time.Time) {
	for _, group := range groups {
		if start, ok := ID(group).dayStart(); ok && ID(group).Site() == site {
			days = append(days, start)
		}
	}
	slices.SortFunc(days, time.Time.Compare)
	return slices.CompactFunc(days, time.Time.Equal)
}

// dayStart returns the start of the group's day, or false if id is malformed.
func (id ID) dayStart() (time.Time, bool) {
	c := id.asCase()
	date, hash, _ := strings.Cut(c.Key, "-")
	t, err := time.Parse(dayLayout, date)
	if err == nil {
		_, err = identity.ParseSite(c.Home.String())
	}
	return t.Add(-DayOffset), err == nil && len(hash) == 2*hashBytes
}

// dayOf returns the start of t's day in Beijing time.
func dayOf(t time.Time) time.Time { return t.Add(DayOffset).Truncate(day).Add(-DayOffset).UTC() }

// minuteBitmap has a bit for each minute of the day in which a group is known to have had an alert. For a group from
// the event store, only the minutes of the first and the last alert are known.
type minuteBitmap [(24*60 + 63) / 64]uint64

func (m *minuteBitmap) set(t time.Time) {
	n := t.Sub(dayOf(t)) / time.Minute
	m[n/64] |= 1 << (n % 64)
}

// alertTimes yields the times of a group's alerts in Unix nanoseconds, oldest first. It yields the start of each minute
// that had an alert, but never a time before g.First, and finally g.Last.
func (g *Group) alertTimes(yield func(int64) bool) {
	first := g.First.UnixNano()
	last := g.Last.UnixNano()
	// Round last down to midnight in Beijing time.
	dayStart := last - (last+int64(DayOffset))%int64(day)
	for i := range g.activeMinutes {
		for word := g.activeMinutes[i]; word != 0; word &= word - 1 {
			// The lowest set bit is the next minute, and the loop then clears it.
			minute := i*64 + bits.TrailingZeros64(word)
			at := dayStart + int64(minute)*int64(time.Minute)
			if !yield(max(at, first)) {
				return
			}
		}
	}
	yield(last)
}
