package claim

import (
	"cmp"
	"math"
	"slices"
	"time"

	"fengsui/analyze/intel/threat"
)

// ManualSource is the source name of claims that users entered manually.
const ManualSource = "hand"

// WeightedClaim is one source's claim that a value (an indicator, such as an address or a domain) is malicious or
// benign. It adds the trust in that source and the resulting weight, which both range from 0 to 100. Site is the site
// at which the source is configured.
type WeightedClaim struct {
	Claim
	Site   string `json:"site" doc:"that has the source"`
	Source string `json:"source"`
	Trust  int    `json:"trust" doc:"in the source, of 100"`
	Weight int    `json:"weight" doc:"confidence × trust × freshness, of 100"`
}

// States of a value.
const (
	Active    = "active"    // a hit raises an alert
	Watched   = "watched"   // a hit is only counted
	Held      = "held"      // suppressed by a guard against false positives, which is applied after Weigh
	Dismissed = "dismissed" // considered harmless
	Expired   = "expired"
)

// Minimum confidence for each grade. Below Medium, a value is only watched.
const (
	Medium = 40
	High   = 75
)

// Standing is the state of a value, derived from all claims about it.
type Standing struct {
	State    string    `json:"state" enum:"active,watched,held,dismissed,expired"`
	Grade    string    `json:"grade" enum:"low,medium,high"`
	Expires  time.Time `json:"expires,omitzero"`
	Disputed bool      `json:"disputed,omitempty" doc:"one source calls it harmless, another does not"`
}

// InForce reports whether the value is matched against traffic and logs.
func (s Standing) InForce() bool { return s.State == Active || s.State == Watched }

// Weigh sets the weight of each claim and sorts the claims by descending weight. It returns the combined confidence,
// from 0 to 100, and the resulting state of the value.
//
// The confidence is the probability that at least one claim that the value is malicious is true, and that all claims
// that it is benign are false. Sources are treated as independent. Sources with the same name count as one, even at
// different sites, because a city and its province may use the same feed.
func Weigh(claims []WeightedClaim, now time.Time) (confidence int, standing Standing) {
	for i := range claims {
		current := &claims[i]
		// Freshness falls with age from 1 to 0.5, and is 0 once the claim has expired or is revoked.
		current.Weight = int(math.Round(float64(current.Confidence*current.Trust) * current.Freshness(now) / 100))
	}
	slices.SortStableFunc(claims, func(a, b WeightedClaim) int { return b.Weight - a.Weight })
	pMaliciousFalse := 1.0 // the probability that all claims that the value is malicious are false
	pBenignFalse := 1.0    // the same for the claims that it is benign
	neverExpires := false
	for i := range claims {
		current := &claims[i]
		// The value expires with the last claim that calls it malicious.
		if !current.Benign && current.Confidence > 0 {
			end := current.Expires()
			neverExpires = neverExpires || end.IsZero()
			if end.After(standing.Expires) {
				standing.Expires = end
			}
		}
		// Of the claims of one source, only the one with the highest weight counts. Manual claims all count.
		sameSource := func(earlier WeightedClaim) bool { return earlier.Source == current.Source }
		if current.Source != ManualSource && slices.ContainsFunc(claims[:i], sameSource) {
			continue
		}
		pFalse := 1 - float64(current.Weight)/100
		switch {
		// A user's statement that the value is benign overrides all other sources.
		case current.Benign && current.Source == ManualSource && current.Weight > 0:
			pBenignFalse = 0
		case current.Benign:
			pBenignFalse *= pFalse
		default:
			pMaliciousFalse *= pFalse
		}
	}
	if neverExpires {
		standing.Expires = time.Time{}
	}
	confidence = int(math.Round(100 * (1 - pMaliciousFalse) * pBenignFalse))
	// The value stays Expired if no claim leaves it any confidence, and no claim with weight calls it benign.
	standing.State = Expired
	standing.Grade = "low"
	standing.Disputed = pMaliciousFalse < 1 && pBenignFalse < 1
	switch {
	case confidence >= High:
		standing.State = Active
		standing.Grade = "high"
	case confidence >= Medium:
		standing.State = Active
		standing.Grade = "medium"
	case confidence > 0:
		standing.State = Watched
	case pBenignFalse < 1:
		standing.State = Dismissed
	}
	return confidence, standing
}

// Join merges claims sorted by Weigh into one Profile, the descriptive attributes of a value. Each field comes from the
// claim with the highest weight that sets it. The tags come from all claims, and the TLP level is the strictest among
// them.
func Join(claims []WeightedClaim) (p Profile) {
	for i := range claims {
		current := &claims[i]
		p.Kind = current.Kind // the claims are about one value, so they share its kind
		p.Name = cmp.Or(p.Name, current.Name)
		p.Stage = cmp.Or(p.Stage, current.Stage)
		p.Family = cmp.Or(p.Family, current.Family)
		p.Actor = cmp.Or(p.Actor, current.Actor)
		p.Platform = cmp.Or(p.Platform, current.Platform)
		p.Description = cmp.Or(p.Description, current.Description)
		p.Severity = cmp.Or(p.Severity, current.Severity)
		p.Tags = append(p.Tags, current.Tags...)
		p.TLP = threat.Stricter(p.TLP, current.EffectiveTLP())
	}
	slices.Sort(p.Tags)
	p.Type = TypeOf(claims)
	const defaultSeverity = 2 // on a scale from 1, the most severe, to 4
	p.Severity = cmp.Or(p.Severity, defaultSeverity)
	p.Tags = slices.Compact(p.Tags)
	return p
}

// TypeOf returns the type of threat given by the first claim whose type is more specific than Other. The claims are
// expected in the order that Weigh gives them.
func TypeOf(claims []WeightedClaim) string {
	for i := range claims {
		if t := claims[i].Type; t != "" && t != Other {
			return t
		}
	}
	return Other
}

// Levels of the Traffic Light Protocol (TLP) that restrict the forwarding of a claim.
const (
	Strict = "tlp:amber+strict" // stays within the tree of sites
	Red    = "tlp:red"          // stays at the site
)

// EffectiveTLP returns the strictest of p.TLP and any sharing restrictions among the tags. The tags count because users
// write TLP levels there, and stored claims may also have them there.
func (p *Profile) EffectiveTLP() string {
	tlp := p.TLP
	for _, tag := range p.Tags {
		tlp = threat.Stricter(tlp, threat.MarkOfTag(tag))
	}
	return tlp
}
