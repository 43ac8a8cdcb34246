package cases

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// Vulnerability is a vulnerability exploited in an incident, with its last retest.
type Vulnerability struct {
	Name     string    `json:"name"`
	Retested time.Time `json:"retested,omitzero"`
	Passed   bool      `json:"passed,omitempty"`
	Text     string    `json:"text,omitempty" doc:"of the retest"`
}

// vulnerabilities builds the list from the events that add or retest a vulnerability. An event is one step in the
// history of a case, and its field What is its kind.
func (c *caseState) vulnerabilities() (list []Vulnerability) {
	for _, e := range c.all(VulnerabilityAdded, retested) {
		// other sites may retest it and see only the masked name, so compare masked names
		name := c.maskPersonalData(e.Attrs["vulnerability"])
		i := slices.IndexFunc(list, func(v Vulnerability) bool { return v.Name == name })
		switch {
		case name == "":
		case e.What == VulnerabilityAdded && i < 0:
			list = append(list, Vulnerability{Name: name})
		case e.What == retested && i >= 0:
			list[i] = Vulnerability{
				Name:     name,
				Retested: e.At,
				Passed:   e.Attrs["result"] == "passed",
				Text:     c.maskPersonalData(e.Text),
			}
		}
	}
	return list
}

// A seal is a digest of a case's events, taken when the case is closed. It lets other sites check that they hold the
// same events. These limits make it fit in the closing event.
const (
	sealedMax   = 2000 // only the last events are covered
	sealedIDLen = 12   // length of each ID prefix
)

// storedSeal is the digest that a closing event carries of the events before it. Its JSON names are part of the storage
// format.
type storedSeal struct {
	Events []string `json:"events"` // ID prefixes
	SM3    string   `json:"sm3"`
}

// Seal compares this site's copy of a closed case with that of the site that closed it.
type Seal struct {
	Site identity.Site `json:"site" doc:"that has closed it"`
	SM3  string        `json:"sm3" doc:"of that site's events"`
	// Here is the digest of the same events as this site holds them. It equals SM3 if the copies agree.
	Here    string `json:"here" doc:"of the same events at this site, in the ledger or the archive"`
	Events  int    `json:"events"`
	Missing int    `json:"missing,omitempty" doc:"of these, not at this site"`
}

func shortID(e *event) string { return fmt.Sprintf("%.*s", sealedIDLen, e.id()) }

// sealDigest hashes events without their free texts. These differ between sites, because an event's origin (the site
// where it was entered) holds them without masking personal data. The texts are covered by the IDs, which are digests
// of the events as replicated.
func sealDigest(events []*event) string {
	var text []byte
	for _, e := range events {
		// By is the role that acted, To lists the receivers, and Who is the user who entered the event.
		text = fmt.Appendf(text, "%q %q %q %d %q %q %q\n", e.id(), e.origin(), e.What, e.At.UnixNano(), e.By, e.To,
			e.Who.Name)
	}
	return sm3Of(text)
}

// computeSeal returns the seal for a closing event. It covers the committed, readable events that the case's site
// shares with the sites above.
func (c *caseState) computeSeal() *storedSeal {
	shared := slices.DeleteFunc(slices.Clone(c.allEvents), func(e *event) bool {
		isCommitted := e.act.Place != 0 // e.act is the event's entry in the replicated log, and Place is its position
		isReadable := e.What != ""      // an event that could not be decoded, or was voided, has no kind
		isShared := e.act.Case.Topic == topicShared && e.act.Case.Home == c.Site
		return !isCommitted || !isReadable || !isShared
	})
	shared = shared[max(0, len(shared)-sealedMax):]
	s := &storedSeal{SM3: sealDigest(shared)}
	for _, e := range shared {
		s.Events = append(s.Events, shortID(e))
	}
	return s
}

// checkSeal recomputes the closing event's digest from this site's events. It returns the zero Seal if the case has no
// seal.
func (c *caseState) checkSeal() Seal {
	end := c.closingEvent()
	if end == nil || end.Seal == nil {
		return Seal{}
	}
	byShortID := make(map[string]*event, len(c.allEvents))
	for _, e := range c.allEvents {
		byShortID[shortID(e)] = e
	}
	var found []*event
	for _, id := range end.Seal.Events {
		if e := byShortID[id]; e != nil {
			found = append(found, e)
		}
	}
	return Seal{
		Site:    end.origin(),
		SM3:     end.Seal.SM3,
		Here:    sealDigest(found),
		Events:  len(end.Seal.Events),
		Missing: len(end.Seal.Events) - len(found),
	}
}
