// Package notice reads a security notice (通报) or a threat report that is written in prose. It finds every value that
// could be an indicator, and ticks those that the text presents as hostile. All others carry the reason why not.
package notice

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/intel/threat"
)

// TextBytesMax limits the text of a notice.
const TextBytesMax = 4 << 20

// These are the errors of [Read].
var (
	ErrEmpty    = errors.New("the notice is empty")
	ErrTooLarge = errors.New("the notice has more than 4 MiB of text; split it")
	// ErrTooManyValues means that the text has more than [Options.MaxValues].
	ErrTooManyValues = errors.New("the notice has too many values")
)

// Range is the kind of a value such as 192.0.2.200-192.0.2.205. All other kinds are those of package threat.
const Range = "range"

// Candidate is a value that a notice names. A value that occurs several times is one candidate.
type Candidate struct {
	Kind     string `json:"type" doc:"such as ip, ip:port, cidr, range, domain, domain:port, url, email, sha256"`
	Value    string `json:"value" doc:"in its normal form"`
	Sentence string `json:"sentence" doc:"the words around it"`
	Line     int    `json:"line" doc:"of the text, from 1"`
	IsTicked bool   `json:"ticked" doc:"the notice presents it as hostile"`
	Reason   Reason `json:"reason,omitempty" doc:"why it is not ticked"`
}

// Observables returns what to look for: the value itself, or the networks that cover a range. It returns nil for a
// value that is damaged.
func (c Candidate) Observables() []threat.Observable {
	if c.Kind != Range {
		if o, ok := threat.ParseObservable(c.Kind, c.Value); ok && c.Reason != Damaged {
			return []threat.Observable{o}
		}
		return nil
	}
	from, to, _ := strings.Cut(c.Value, "-")
	first, firstErr := netip.ParseAddr(from)
	last, lastErr := netip.ParseAddr(to)
	if firstErr != nil || lastErr != nil || c.Reason == Damaged {
		return nil
	}
	var networks []threat.Observable
	for _, prefix := range uservalue.NewRange(first, last).Prefixes() {
		network, _ := threat.ParseObservable("", prefix.String()) // A prefix always parses.
		networks = append(networks, network)
	}
	return networks
}

// Reading is what a notice says. A field that was not recognised is empty.
type Reading struct {
	Title           string      `json:"title,omitempty"`
	Number          string      `json:"number,omitempty" doc:"the document number, such as 网安通〔2027〕3号"`
	Issuer          string      `json:"issuer,omitempty"`
	Deadline        Deadline    `json:"deadline,omitzero"`
	TLP             string      `json:"tlp,omitempty" doc:"the strictest sharing mark in the text"`
	Vulnerabilities []string    `json:"vulnerabilities,omitempty" doc:"CVE, CNVD and CNNVD numbers"`
	Candidates      []Candidate `json:"candidates,omitempty" doc:"in the order of the text"`
}

// Ticked returns the candidates that are ticked.
func (r Reading) Ticked() (ticked []Candidate) {
	for _, c := range r.Candidates {
		if c.IsTicked {
			ticked = append(ticked, c)
		}
	}
	return ticked
}

// Options holds what the reader cannot know from the text. The zero value is valid.
type Options struct {
	// IsOwn reports whether an address, network or domain belongs to the reader's organization. Such a value is
	// never ticked.
	IsOwn func(host string) bool
	// AllowsPrivate ticks a private address that the text lists or calls hostile.
	AllowsPrivate bool
	// MaxValues ends the reading at the first different value beyond it. 0 means no limit.
	MaxValues int
}

// Read reads a notice, which may be plain text, Markdown or HTML in UTF-8. A text without any value is not an error.
func Read(text string, options Options) (Reading, error) {
	return ReadContext(context.Background(), text, options)
}

// ReadContext is like [Read], and stops when ctx ends.
func ReadContext(ctx context.Context, text string, options Options) (Reading, error) {
	if len(text) > TextBytesMax {
		return Reading{}, ErrTooLarge
	}
	lines := splitLines(text)
	if !slices.ContainsFunc(lines, func(l line) bool { return l.text != "" }) {
		return Reading{}, ErrEmpty
	}
	paragraphs := joinLines(ctx, lines)
	mentions, err := findMentions(ctx, paragraphs, options.MaxValues)
	if err != nil {
		return Reading{}, err
	}
	reading := readParticulars(lines, paragraphs)
	reading.Candidates = listCandidates(mentions, options)
	return reading, nil
}

// HasValue reports whether one line names anything that [Read] would list, ticked or not.
func HasValue(text string) bool {
	return len(findValues(restoreSigns(normalizeLine(markDefanged(text))))) > 0
}
