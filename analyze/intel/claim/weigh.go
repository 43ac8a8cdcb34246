package claim

import (
	"cmp"
	"math"
	"slices"
	"time"

	"fengsui/analyze/intel/threat"
)

// ManualSource is the source of what people have entered themselves.
const ManualSource = "hand"

// Voice is a claim with who makes it.
type Voice struct {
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
	Held      = "held"      // by a guard
	Dismissed = "dismissed" // as harmless
	Expired   = "expired"
)

// Confidence from which a value has a grade. Below Medium it is only watched.
const (
	Medium = 40
	High   = 75
)

// Standing is what follows from all voices.
type Standing struct {
	State    string    `json:"state" enum:"active,watched,held,dismissed,expired"`
	Grade    string    `json:"grade" enum:"low,medium,high"`
	Expires  time.Time `json:"expires,omitzero"`
	Disputed bool      `json:"disputed,omitempty" doc:"one source calls it harmless, another does not"`
}

// InForce tells whether the value is looked for.
func (s Standing) InForce() bool { return s.State == Active || s.State == Watched }

// Weigh gives each voice its weight and sorts the heaviest first. The confidence is the chance that one who accuses the value is right and all who
// clear it are wrong. Sources count as independent, except those of one name: a city and its province may well take the same feed.
func Weigh(voices []Voice, now time.Time) (confidence int, s Standing) {
	for i := range voices {
		v := &voices[i]
		v.Weight = int(math.Round(float64(v.Confidence*v.Trust) * v.Freshness(now) / 100))
	}
	slices.SortStableFunc(voices, func(a, b Voice) int { return b.Weight - a.Weight })
	pMaliciousFalse, pBenignFalse, forEver := 1.0, 1.0, false
	for i := range voices {
		v := &voices[i]
		if !v.Benign && v.Confidence > 0 {
			end := v.Expires()
			if forEver = forEver || end.IsZero(); end.After(s.Expires) {
				s.Expires = end
			}
		}
		switch pFalse := 1 - float64(v.Weight)/100; {
		case v.Source != ManualSource && slices.ContainsFunc(voices[:i], func(o Voice) bool { return o.Source == v.Source }):
		case v.Benign && v.Source == ManualSource && v.Weight > 0:
			pBenignFalse = 0
		case v.Benign:
			pBenignFalse *= pFalse
		default:
			pMaliciousFalse *= pFalse
		}
	}
	if forEver {
		s.Expires = time.Time{}
	}
	confidence = int(math.Round(100 * (1 - pMaliciousFalse) * pBenignFalse))
	s.State, s.Grade, s.Disputed = Expired, "low", pMaliciousFalse < 1 && pBenignFalse < 1
	switch {
	case confidence >= High:
		s.State, s.Grade = Active, "high"
	case confidence >= Medium:
		s.State, s.Grade = Active, "medium"
	case confidence > 0:
		s.State = Watched
	case pBenignFalse < 1:
		s.State = Dismissed
	}
	return confidence, s
}

// Join makes one profile of weighed voices: each field from the heaviest that has it, and the tags of all.
func Join(voices []Voice) (p Profile) {
	for i := range voices {
		v := &voices[i]
		p.Kind, p.Name, p.Stage, p.Family = v.Kind, cmp.Or(p.Name, v.Name), cmp.Or(p.Stage, v.Stage), cmp.Or(p.Family, v.Family)
		p.Actor, p.Platform, p.Description = cmp.Or(p.Actor, v.Actor), cmp.Or(p.Platform, v.Platform), cmp.Or(p.Description, v.Description)
		p.Severity, p.Tags = cmp.Or(p.Severity, v.Severity), append(p.Tags, v.Tags...)
		p.TLP = threat.Stricter(p.TLP, v.EffectiveTLP())
	}
	slices.Sort(p.Tags)
	p.Type, p.Severity, p.Tags = TypeOf(voices), cmp.Or(p.Severity, 2), slices.Compact(p.Tags)
	return p
}

// TypeOf is the type that the heaviest voice gives which knows more than that it is malware.
func TypeOf(voices []Voice) string {
	for i := range voices {
		if t := voices[i].Type; t != "" && t != Other {
			return t
		}
	}
	return Other
}

// Lights that keep a claim from going further.
const (
	Strict = "tlp:amber+strict" // stays in the tree
	Red    = "tlp:red"          // stays at the site
)

// EffectiveTLP is the stricter of TLP and the sharing marks among the tags, where people put them and where stored claims may have them.
func (p *Profile) EffectiveTLP() string {
	light := p.TLP
	for _, tag := range p.Tags {
		light = threat.Stricter(light, threat.MarkOfTag(tag))
	}
	return light
}
