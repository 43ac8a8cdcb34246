package scanpermit

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/node/storage/docstore"
)

// Purposes for which probes are sent.
const (
	Inventory       = "inventory"  // discovering machines and services
	Vulnerabilities = "weaknesses" // checks and retests of machines and websites
	Data            = "data"       // inspecting the content of databases and file shares
)

// Limits of one authorisation.
const (
	targetsMax  = 1024
	rateDefault = 50
	rateMax     = 5000
	validityMax = 3 * 366 * 24 * time.Hour
)

// Permit is one authorisation: the owner's written consent to probing the listed targets.
type Permit struct {
	docstore.Head
	Reference string   `json:"reference" maxLength:"128" doc:"number or title of the written authorisation"`
	GrantedBy string   `json:"granted_by" maxLength:"128" doc:"who has signed it for the owner of the targets"`
	Targets   []string `json:"targets" format:"hosts" doc:"networks, addresses and host names; *.example.gov.cn stands for all names below"`
	// Exclude lists targets, written like Targets, that must never be probed, even if another permit allows them.
	Exclude  []string  `json:"exclude,omitempty" format:"hosts" doc:"of the same forms: never probed, whatever another authorisation says"`
	Purposes []string  `json:"purposes" enum:"inventory,weaknesses,data"`
	From     time.Time `json:"from,omitzero" format:"future-time"`
	Until    time.Time `json:"until" format:"expiry"`
	// Hours limits probing to a time of day in Beijing time, such as 22:00-06:00. If it is empty, any time is allowed.
	Hours string `json:"hours,omitempty" format:"clock-range" maxLength:"11" doc:"of the day in Beijing time, such as 22:00-06:00; none: any"`
	// Rate is the maximum number of probes per second. It defaults to rateDefault.
	Rate int `json:"rate,omitempty" doc:"probes a second at most; 50 without it"`
}

// normalize validates the permit and converts its values to their stored form.
func (p *Permit) normalize(now time.Time) (err error) {
	p.Reference = strings.TrimSpace(p.Reference)
	p.GrantedBy = strings.TrimSpace(p.GrantedBy)
	p.Rate = cmp.Or(p.Rate, rateDefault)
	switch {
	case p.Reference == "" || p.GrantedBy == "":
		return docstore.Invalidf("name the written authorisation and who has signed it")
	case len(p.Targets) == 0 || len(p.Targets)+len(p.Exclude) > targetsMax:
		return docstore.Invalidf("want 1 to %d targets and exclusions", targetsMax)
	case len(p.Purposes) == 0 ||
		slices.ContainsFunc(p.Purposes, func(s string) bool {
			return s != Inventory && s != Vulnerabilities && s != Data
		}):
		return docstore.Invalidf("want one or more of the purposes inventory, weaknesses and data")
	case !p.Until.After(now) || !p.Until.After(p.From) || p.Until.Sub(now) > validityMax:
		return docstore.Invalidf("an authorisation must end after it begins, and within the next three years")
	case p.Rate < 1 || p.Rate > rateMax:
		return docstore.Invalidf("want a rate of 1 to %d probes a second", rateMax)
	}
	if _, _, ok := p.dailyWindow(); !ok {
		return docstore.Invalidf("hours %.20q: write such as 22:00-06:00", p.Hours)
	}
	p.Purposes = slices.Compact(slices.Sorted(slices.Values(p.Purposes)))
	p.Exclude, err = normalizeTargets(p.Exclude, false /* rejectTooWide */)
	if err == nil {
		p.Targets, err = normalizeTargets(p.Targets, true /* rejectTooWide */)
	}
	return err
}

func normalizeTargets(list []string, rejectTooWide bool) (out []string, err error) {
	for _, text := range list {
		t, err := parseTarget(text)
		if err != nil {
			return nil, docstore.Invalidf("%v", err)
		}
		if rejectTooWide && t.isTooWide() {
			return nil, docstore.Invalidf(
				"%s has no one owner who could authorise it: name the networks or hosts themselves", t)
		}
		if !slices.Contains(out, t.String()) {
			out = append(out, t.String())
		}
	}
	return out, nil
}

// dailyWindow returns the start and end of Hours as minutes of the day. It returns equal values for the whole day,
// which is written as an empty Hours or as 00:00-24:00. ok is false if Hours is malformed, or repeats the same time.
func (p *Permit) dailyWindow() (from, to int, ok bool) {
	if p.Hours == "" {
		return 0, 0, true
	}
	first, second, _ := strings.Cut(p.Hours, "-")
	a, errFirst := time.Parse("15:04", first)
	b, errSecond := time.Parse("15:04", strings.Replace(second, "24:00", "00:00", 1))
	return minuteOfDay(a), minuteOfDay(b), errFirst == nil && errSecond == nil && first != second
}

func minuteOfDay(t time.Time) int { return t.Hour()*60 + t.Minute() }

func (p *Permit) inHours(at time.Time) bool {
	from, to, _ := p.dailyWindow()
	now := minuteOfDay(at.In(chinatime.Zone()))
	if from < to {
		return from <= now && now < to
	}
	// The window spans midnight, or the whole day.
	return from <= now || now < to
}

// target is a network or a host name.
type target struct {
	network netip.Prefix
	name    string
}

// hostNamePattern requires a letter at the start of the last label, because resolvers read names such as 0x7f.1 as
// addresses.
var hostNamePattern = lazyregexp.New(`^([a-z0-9_][a-z0-9_-]{0,62}\.){0,16}[a-z][a-z0-9-]{0,62}$`)

func parseTarget(text string) (target, error) {
	text = strings.TrimSpace(text)
	if p, err := uservalue.ParsePrefix(text); err == nil {
		return target{network: p.Masked()}, nil
	}
	name, wildcard := strings.CutPrefix(strings.ToLower(strings.TrimSuffix(text, ".")), "*.")
	name, err := idna.ToASCII(name)
	if err != nil || !hostNamePattern.MatchString(name) {
		return target{}, fmt.Errorf("%.80q is not a network, address or host name", text)
	}
	if wildcard {
		name = "*." + name
	}
	return target{name: name}, nil
}

func (t target) String() string {
	switch {
	case t.name != "":
		return t.name
	case t.network.IsSingleIP():
		return t.network.Addr().String()
	}
	return t.network.String()
}

// isTooWide reports whether a target is too large to have one owner: a wildcard for a public suffix, or a network wider
// than /12 (/8 for 10.0.0.0 and loopback, /32 for IPv6). Unspecified and multicast addresses count too.
func (t target) isTooWide() bool {
	if t.name != "" {
		domain, wildcard := strings.CutPrefix(t.name, "*.")
		suffix, _ := publicsuffix.PublicSuffix(domain)
		return wildcard && suffix == domain
	}
	switch a := t.network.Addr(); {
	case a.IsUnspecified() || a.IsMulticast():
		return true
	case a.Is6():
		return t.network.Bits() < 32
	case a.As4()[0] == 10 || a.IsLoopback():
		return t.network.Bits() < 8
	}
	return t.network.Bits() < 12
}

// covers reports whether t contains all of other.
func (t target) covers(other target) bool {
	if t.name == "" {
		return t.network.Contains(other.network.Addr()) && t.network.Bits() <= other.network.Bits()
	}
	if t.name == other.name {
		return true
	}
	isWildcard := t.name[0] == '*'
	return isWildcard && strings.HasSuffix(other.name, t.name[1:])
}
