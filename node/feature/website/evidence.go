package website

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/personal"
	"fengsui/analyze/webpage"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/website/checks"
	"fengsui/node/storage/docstore"
)

// Evidence records a web page as it was when a problem was first found, together with the changes from its previous
// version. Signs are the indications that the page is compromised.
//
// Evidence is replicated to the sites above, so personal numbers, such as identity numbers, are masked. If the problem
// is that the page leaks such numbers, its content is left out and only its hash is kept.
type Evidence struct {
	URL     string         `json:"url"`
	At      time.Time      `json:"at"`
	Signs   []webpage.Sign `json:"signs,omitempty"`
	Change  webpage.Change `json:"change"`
	Removed []string       `json:"removed,omitempty" doc:"lines of text"`
	Added   []string       `json:"added,omitempty"`
	Source  string         `json:"source,omitempty" doc:"its first 256 KiB; never show it as HTML"`
	SM3     string         `json:"sm3,omitempty" doc:"of the whole source in UTF-8, before masking"`
	// Before and After are screenshots. After is added once the browser check has run.
	Before []byte `json:"before,omitempty" doc:"JPEG"`
	After  []byte `json:"after,omitempty" doc:"JPEG, once the browser has been there"`
}

// Evidence returns the evidence with the given ID. from is the probe site, that is, the site that checked the website
// and stored the evidence.
func (w *Watcher) Evidence(from identity.Site, id string) (Evidence, error) {
	e, found, err := w.evidence.Get(from, id)
	if err == nil && !found {
		err = fmt.Errorf("%w: the evidence %.20q of %.20s has not arrived, or is over half a year old",
			docstore.ErrUnknown, id, from)
	}
	return e, err
}

// saveEvidence stores evidence for the page in v and returns its ID, or "" on failure. previous holds the text and
// structure of the page's previous version, and may be nil.
func (mo *monitor) saveEvidence(signs []webpage.Sign, previous *webpage.Outline, v checks.View) string {
	const sourceMax, maxPerDay = 256 << 10, 10
	mo.evidenceTimes = slices.DeleteFunc(mo.evidenceTimes, func(at time.Time) bool { return time.Since(at) > day })
	if len(mo.evidenceTimes) >= maxPerDay { // a flapping page must not fill the store
		mo.watcher.reportError(mo.key, fmt.Errorf("evidence is saved at most %d times a day", maxPerDay))
		return ""
	}
	e := Evidence{URL: mo.Entry.URL, At: time.Now(), Signs: signs}
	if v.Source != "" {
		e.SM3 = fmt.Sprintf("%x", gmcrypto.SM3([]byte(v.Source)))
	}
	if !v.Leaks() {
		source := personal.Redact(v.Source)
		e.Source = strings.ToValidUTF8(source[:min(len(source), sourceMax)], "")
		if previous != nil && v.Outline != nil {
			e.Change = webpage.Compare(previous, v.Outline)
			e.Removed = excerpt(previous.Lines, v.Outline.Lines)
			e.Added = excerpt(v.Outline.Lines, previous.Lines)
		}
	}
	var err error
	e.Before, _, err = mo.watcher.screenshots.Get(mo.watcher.Site, mo.key.String())
	id := docstore.NewID()
	if err = errors.Join(err, mo.watcher.evidence.Put(id, e)); err != nil {
		mo.watcher.reportError(mo.key, err)
		return ""
	}
	mo.evidenceTimes = append(mo.evidenceTimes, e.At)
	return id
}

// excerpt returns the lines that are not in others. It drops whole lines that contain a personal number, because a name
// and an address are usually next to it.
func excerpt(lines, others []string) (out []string) {
	const maxLines = 100
	for _, line := range webpage.Missing(lines, others) {
		if len(out) < maxLines && personal.Redact(line) == line {
			out = append(out, webpage.Clip(line))
		}
	}
	return out
}

// saveScreenshot adds the browser's screenshot to the evidence of each ongoing episode that has no After image yet. An
// episode is a period during which the website has one kind of problem. If the page is not defaced, the screenshot is
// also kept as the Before image of future evidence.
func (mo *monitor) saveScreenshot(v checks.View) (err error) {
	if v.Screenshot == nil || v.Leaks() {
		return nil
	}
	for _, episode := range mo.Episodes {
		if episode.Evidence == "" || !episode.Until.IsZero() {
			continue
		}
		if e, lookupErr := mo.watcher.Evidence(mo.watcher.Site, episode.Evidence); lookupErr == nil && e.After == nil {
			e.After = v.Screenshot
			// Reduce both screenshots to coarse grids of brightness, and record the percentage of squares that differ.
			e.Change.Picture = webpage.GridOf(e.Before).PercentDifferent(webpage.GridOf(v.Screenshot))
			err = errors.Join(err, mo.watcher.evidence.Put(episode.Evidence, e))
		}
	}
	if v.Outline != nil && !mo.has(webpage.Defaced) {
		err = errors.Join(err, mo.watcher.screenshots.Put(mo.key.String(), v.Screenshot))
	}
	return err
}
