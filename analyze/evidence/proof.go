// Package evidence describes what a detection proves about the hosts in its alerts, and names the threat.
//
// Strength is not severity: a critical exploit attempt proves nothing about its target, and a quiet check-in of a
// trojan proves that the host is compromised.
//
// All functions are pure.
package evidence

import (
	"errors"
	"fmt"
	"strings"

	"fengsui/analyze/alert"
)

// Strength is how strongly a finding shows that a host is compromised. The empty Strength proves nothing.
type Strength string

// Strengths. The values are written to records: do not change them.
const (
	None       Strength = ""
	Suspicious Strength = "suspicious"
	Conclusive Strength = "conclusive"
)

// Stronger returns the stronger of two strengths.
func (s Strength) Stronger(other Strength) Strength {
	if s == Conclusive || other == None {
		return s
	}
	return other
}

// Exceeds reports whether s is stronger than other.
func (s Strength) Exceeds(other Strength) bool { return s.Stronger(other) != other }

// Label is the metadata key in which a rule may declare its [Proof].
const Label = "proves"

// Proof states how strongly a detection indicates that each of its hosts is compromised, and by which kind of threat.
type Proof struct {
	// Victim applies to the attacked or infected host, unless the attack is known to have failed.
	Victim Strength
	// OnSuccess also applies to the victim, but only if the alert shows that the attack succeeded.
	OnSuccess Strength
	// Attacker applies to the host that launches the attack, if that is one of the site's own. It is never set for a
	// server that is merely contacted, such as a controller or a mining pool.
	Attacker Strength
	Kind     Kind
}

// ParseProof reads "none", or a kind of threat together with any of victim:STRENGTH, success:STRENGTH and
// attacker:STRENGTH. An example is "web_shell victim:suspicious success:conclusive".
func ParseProof(text string) (Proof, error) {
	var p Proof
	if text == "none" {
		return p, nil
	}
	for word := range strings.FieldsSeq(text) {
		role, value, hasValue := strings.Cut(word, ":")
		if !hasValue {
			if !Kind(word).IsKnown() {
				return Proof{}, fmt.Errorf("unknown kind of threat %q", word)
			}
			p.Kind = Kind(word)
			continue
		}
		strength := Strength(value)
		if strength != Suspicious && strength != Conclusive {
			return Proof{}, fmt.Errorf("%q: the strength must be suspicious or conclusive", word)
		}
		switch role {
		case "victim":
			p.Victim = strength
		case "success":
			p.OnSuccess = strength
		case "attacker":
			p.Attacker = strength
		default:
			return Proof{}, fmt.Errorf("%q: the role must be victim, success or attacker", word)
		}
	}
	if p.Kind == "" {
		return Proof{}, errors.New(`a proof is "none", or names a kind of threat`)
	}
	return p, nil
}

// MustParseProof is [ParseProof] for texts that are part of the program.
func MustParseProof(text string) Proof {
	p, err := ParseProof(text)
	if err != nil {
		panic(err)
	}
	return p
}

// String is the inverse of [ParseProof].
func (p Proof) String() string {
	if p.Kind == "" {
		return "none"
	}
	text := string(p.Kind)
	if p.Victim != None {
		text += " victim:" + string(p.Victim)
	}
	if p.OnSuccess != None {
		text += " success:" + string(p.OnSuccess)
	}
	if p.Attacker != None {
		text += " attacker:" + string(p.Attacker)
	}
	return text
}

// Strongest returns the most that the detection can prove about any host.
func (p Proof) Strongest() Strength { return p.Victim.Stronger(p.OnSuccess).Stronger(p.Attacker) }

// WithOutcome returns what one alert of the detection proves, given its outcome. OnSuccess is not set in the result.
func (p Proof) WithOutcome(outcome alert.Outcome) Proof {
	switch outcome {
	case alert.OutcomeSucceeded:
		p.Victim = p.Victim.Stronger(p.OnSuccess)
	case alert.OutcomeFailed:
		if p.Kind == RemoteExecution {
			p.Kind = Attacking // nothing was run on the victim
		}
		p.Victim = None
	}
	p.OnSuccess = None
	// A proof without any strength is dropped. Remote execution is the exception, because it becomes evidence if its
	// source turns out to be compromised.
	if p.Strongest() == None && p.Kind != RemoteExecution {
		return Proof{}
	}
	return p
}

// WithoutConclusion returns the proof with every conclusive strength lowered to a suspicion.
func (p Proof) WithoutConclusion() Proof {
	for _, strength := range []*Strength{&p.Victim, &p.OnSuccess, &p.Attacker} {
		if *strength == Conclusive {
			*strength = Suspicious
		}
	}
	return p
}

// WithPurpose removes the evidence that is explained by the attacking host's legitimate purpose. A site can declare a
// host to be a vulnerability scanner or a jump host; see [alert.LabelSourcePurpose].
func (p Proof) WithPurpose(purpose string) Proof {
	switch {
	// A scanner's exploit that works shows a vulnerability, not an intrusion. Malware on a scanner is still malware.
	case purpose == alert.PurposeScanner && p.Attacker != Conclusive && p.Kind.isPartOfScanning():
		return Proof{}
	// Remote execution from a jump host counts only if the jump host itself is compromised.
	case purpose == alert.PurposeJumpHost && p.Kind == RemoteExecution:
		return Proof{Kind: RemoteExecution}
	}
	return p
}
