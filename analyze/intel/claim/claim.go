package claim

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
)

// Profile holds the attributes that a source of threat intelligence gives a value, such as an address or a file digest.
// Many values share one profile.
//
// Stage is the stage of an attack in which the value is used. Actor is the threat group or the campaign. Platform lists
// the affected systems and products, separated by commas. Severity ranges from 1, the most severe, to 4. Benign means
// that the source declares the value harmless.
type Profile struct {
	Kind        string   `json:"kind,omitempty" maxLength:"32" doc:"ip, cidr, ip:port, domain, domain:port, url, md5, sha1, sha256, sha512, sm3, ja3, ja4, hassh, email or pattern"`
	Name        string   `json:"name,omitempty" maxLength:"200"`
	Type        string   `json:"type,omitempty" enum:",apt,ransomware,stealer,rat,botnet,worm,hacktool,rogueware,malware"`
	Stage       string   `json:"stage,omitempty" maxLength:"200" doc:"of an attack"`
	Family      string   `json:"family,omitempty" maxLength:"200"`
	Actor       string   `json:"actor,omitempty" maxLength:"200" doc:"the gang, or the event"`
	Platform    string   `json:"platform,omitempty" maxLength:"200" doc:"systems and products that are affected, with commas between them"`
	Description string   `json:"description,omitempty" maxLength:"500"`
	Tags        []string `json:"tags,omitempty" maxItems:"16"`
	TLP         string   `json:"tlp,omitempty" enum:",tlp:clear,tlp:white,tlp:green,tlp:amber,tlp:amber+strict,tlp:red"`
	// A claim with a Confidence of 0 contributes only its descriptive fields. It does not affect the confidence that is
	// combined from all sources' claims about the value.
	Confidence int  `json:"confidence,omitempty" minimum:"0" maximum:"100" doc:"0: it only adds words to what others say"`
	Severity   int  `json:"severity,omitempty" minimum:"0" maximum:"4" doc:"1 is the worst"`
	Benign     bool `json:"benign,omitempty" doc:"the value is said to be harmless"`
	// Revoked is set if the source withdraws its earlier claim.
	Revoked bool `json:"revoked,omitempty" doc:"the source takes back what it has said"`
}

// Claim is one source's statement about one value.
type Claim struct {
	Value string `json:"value" maxLength:"4096"`
	Profile
	// Seen is the time at which the source last asserted the claim.
	Seen time.Time `json:"seen,omitzero" doc:"when the source last stood for it"`
	// Until is the expiry time. If it is zero, the default lifetime of the kind applies; see Expires.
	Until time.Time `json:"until,omitzero" format:"expiry" doc:"none: as long as values of its kind live"`
}

// KindPattern is the kind whose value is a STIX pattern.
const KindPattern = "pattern"

// Parse returns a claim for a value entered by a user. If kind is empty, it is inferred from the value.
func Parse(kind, value string) (Claim, error) {
	if x, ok := threat.ParseObservable(kind, value); ok {
		return newClaim(x, Profile{}), nil
	}
	// The value can only be a pattern now. Accept it if kind says so, or if kind is empty and the value begins with
	// "[".
	inferredPattern := kind == "" && strings.HasPrefix(strings.TrimLeft(value, "( "), "[")
	if kind != KindPattern && !inferredPattern {
		return Claim{}, fmt.Errorf("%.100q is not an address, network, domain, URL, digest, fingerprint or pattern",
			strings.TrimSpace(kind+" "+value))
	}
	e, err := pattern.Parse(value)
	if err == nil {
		_, err = intel.CompilePattern(e.String())
	}
	if err != nil {
		return Claim{}, fmt.Errorf("the pattern cannot be evaluated: %w", err)
	}
	// A pattern that only tests for a single value becomes a plain claim about that value.
	if values, exact := threat.Alternatives(e); exact && len(values) == 1 {
		return newClaim(values[0], Profile{}), nil
	}
	return newClaim(threat.Observable{Kind: KindPattern, Value: e.String()}, Profile{}), nil
}

func newClaim(observable threat.Observable, p Profile) Claim {
	p.Kind = observable.Kind
	return Claim{Value: observable.Value, Profile: p}
}

// Observable is the value with its kind.
func (c *Claim) Observable() threat.Observable {
	return threat.Observable{Kind: c.Kind, Value: c.Value}
}

// LookupValue returns the value in the form in which it is matched against traffic. For a URL, that is the host and the
// request URI.
func (c *Claim) LookupValue() string {
	if c.Kind != threat.URL {
		return c.Value
	}
	u, err := url.Parse(c.Value)
	if err != nil || u.Host == "" {
		return c.Value
	}
	return u.Host + u.RequestURI()
}

// Key identifies the subject of a claim, in the same form as alerts do. Claims with the same key form one entry.
func (c *Claim) Key() string { return c.Kind + ":" + c.LookupValue() }

// FromKey returns a claim with the kind and value of a key. The key of a URL has no scheme, so http is assumed.
func FromKey(key string) Claim {
	kind, value, _ := strings.Cut(key, ":")
	// The kinds ip:port and domain:port contain a colon themselves.
	if rest, ok := strings.CutPrefix(value, "port:"); ok {
		kind, value = kind+":port", rest
	}
	if kind == threat.URL {
		value = "http://" + value
	}
	return Claim{Value: value, Profile: Profile{Kind: kind}}
}

// Day is the unit of the lifetimes of claims.
const Day = 24 * time.Hour

// Expires returns when the claim expires, or zero for never. A benign claim expires only if Until is set. For other
// claims, the default lifetime depends on the kind: addresses change owner soon, names later, and a file digest never
// changes.
func (c *Claim) Expires() time.Time {
	if !c.Until.IsZero() || c.Benign {
		return c.Until
	}
	switch c.Kind {
	case threat.IP, threat.IPPort, threat.URL:
		return c.Seen.Add(90 * Day)
	case threat.Domain, threat.DomainPort, threat.Network:
		return c.Seen.Add(180 * Day)
	case "md5", "sha1", "sha256", "sha512", "sm3":
		return time.Time{}
	}
	return c.Seen.Add(365 * Day)
}

// Freshness returns the factor by which age reduces the claim's weight. It falls from 1, slowly at first, to 0.5 just
// before the claim expires. It is 0 for an expired or revoked claim.
func (c *Claim) Freshness(now time.Time) float64 {
	switch expires := c.Expires(); {
	case c.Revoked, !expires.IsZero() && !now.Before(expires):
		return 0
	case expires.IsZero(), !now.After(c.Seen):
		return 1
	default:
		elapsedFraction := now.Sub(c.Seen).Seconds() / expires.Sub(c.Seen).Seconds()
		return 1 - elapsedFraction*elapsedFraction/2
	}
}
