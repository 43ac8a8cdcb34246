package sharing

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
)

// Bases of an indicator, which say how a site obtained it.
const (
	BasisManual   = "hand"
	BasisImport   = "import"
	BasisAlert    = "alert"
	BasisHoneypot = "honeypot"
	BasisFile     = "file"
)

// Lesson records the lessons learned from a closed incident (知识案例). Title and Class default to those of the incident.
type Lesson struct {
	Case     string `json:"case" maxLength:"100" doc:"the number of the incident"`
	Title    string `json:"title,omitempty" maxLength:"130" doc:"none: that of the incident"`
	Class    string `json:"class,omitempty" maxLength:"60" doc:"none: that of the incident"`
	Summary  string `json:"summary,omitempty" maxLength:"2000" doc:"what happened"`
	Cause    string `json:"cause,omitempty" maxLength:"2000"`
	Handling string `json:"handling,omitempty" maxLength:"2000" doc:"what was done"`
	Advice   string `json:"advice" minLength:"1" maxLength:"2000" doc:"what others should do"`
}

// item is the wire format of one version of an indicator or a lesson. An indicator is a value that is claimed to be
// malicious, such as an address, and has the type claim.Claim. Evidence says how the site obtained it. Fields may only
// be added to this format.
type item struct {
	// ID is the prefix of the item's kind followed by a digest of its key. A withdrawal can therefore identify an
	// indicator without containing the indicator's value.
	ID        string               `json:"id"`
	Version   int64                `json:"version"` // the origin's clock in ns; always higher than the previous version
	Withdrawn bool                 `json:"withdrawn,omitempty"`
	Indicator *claim.Claim         `json:"indicator,omitempty"`
	Evidence  threatintel.Evidence `json:"evidence,omitzero"`
	Lesson    *Lesson              `json:"lesson,omitempty"`
}

// kind describes one of the two kinds of items, indicators or lessons, with its quotas. A receiving site applies
// perCounty to the items of a county and all sites below that county together. It applies perChild to the items of a
// direct child site and that child's whole subtree. Sites form a tree by administrative region: province, city, county.
type kind struct {
	idPrefix            string
	class               wire.Class
	maxOwn              int // items that a site may share at one time
	perCounty, perChild int
}

var (
	indicatorKind = kind{idPrefix: "i", class: wire.ClassIntel, maxOwn: 5000, perCounty: 6000, perChild: 60_000}
	lessonKind    = kind{idPrefix: "l", class: wire.ClassKnowledge, maxOwn: 200, perCounty: 250, perChild: 2500}
)

// idLength is the length of an item's ID: the kind's prefix and 32 hex digits.
const idLength = 1 + 32

// id returns the ID of the item with the given key: the kind's prefix and the first 16 bytes of the key's SM3 digest.
func (k kind) id(key string) string {
	return fmt.Sprintf("%s%.16x", k.idPrefix, gmcrypto.SM3([]byte(key)))
}

func (k kind) ownsID(id string) bool { return strings.HasPrefix(id, k.idPrefix) }

// key returns the indicator's key or the lesson's case number, or "" for a withdrawal.
func (it *item) key() string {
	switch {
	case it.Indicator != nil:
		return it.Indicator.Key()
	case it.Lesson != nil:
		return it.Lesson.Case
	}
	return ""
}

// isLive reports whether the item is neither withdrawn nor expired. Lessons do not expire.
func (it *item) isLive(now time.Time) bool {
	if it.Lesson != nil {
		return true
	}
	// Freshness declines with an indicator's age, and is 0 once the indicator has expired.
	return it.Indicator != nil && it.Indicator.Freshness(now) > 0
}

// sameJSON compares values by their JSON encoding, which suits values that contain times.
func sameJSON(a, b any) bool {
	x, errA := json.Marshal(a)
	y, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}

// rewriteTexts passes each text of the item through f, trims it, and truncates it to its limit in bytes. It keeps at
// most four tags. It first copies the indicator or lesson, because other values may point to the same one.
func (it *item) rewriteTexts(f func(string) string) {
	rewrite := func(maxBytes int, texts ...*string) {
		for _, text := range texts {
			s := strings.TrimSpace(f(*text))
			*text = strings.ToValidUTF8(s[:min(len(s), maxBytes)], "")
		}
	}
	if it.Indicator != nil {
		indicator, evidence := *it.Indicator, &it.Evidence
		it.Indicator = &indicator
		indicator.Tags = slices.Clone(indicator.Tags[:min(len(indicator.Tags), 4)])
		rewrite(100, &indicator.Family, &indicator.Actor, &indicator.Stage, &indicator.Platform, &evidence.Source)
		rewrite(200, &indicator.Name, &evidence.Title, &evidence.TitleZH)
		rewrite(600, &indicator.Description)
		for i := range indicator.Tags {
			rewrite(60, &indicator.Tags[i])
		}
	}
	if it.Lesson != nil {
		lesson := *it.Lesson
		it.Lesson = &lesson
		rewrite(400, &lesson.Title, &lesson.Class)
		rewrite(6000, &lesson.Summary, &lesson.Cause, &lesson.Handling, &lesson.Advice)
	}
}

// check validates an item and normalizes it for storage. Both sender and receiver use it. It passes strings.Clone to
// rewriteTexts in order to trim and truncate the texts without otherwise changing them.
func (it *item) check(k kind, origin identity.Site) (err error) {
	validID := len(it.ID) == idLength && k.ownsID(it.ID) && strings.Trim(it.ID[1:], "0123456789abcdef") == ""
	if !validID || it.Version <= 0 {
		return errors.New("it has no valid ID and version")
	}
	switch {
	case it.Withdrawn:
		*it = item{ID: it.ID, Version: it.Version, Withdrawn: true}
		return nil
	case k == indicatorKind && it.Indicator != nil:
		it.Lesson = nil
		it.rewriteTexts(strings.Clone)
		err = it.checkIndicator()
	case k == lessonKind && it.Lesson != nil:
		it.Indicator = nil
		it.Evidence = threatintel.Evidence{}
		it.rewriteTexts(strings.Clone)
		// The number of an incident begins with the code of its site.
		if !strings.HasPrefix(it.Lesson.Case, origin.String()+"-") || len(it.Lesson.Case) > 100 {
			err = fmt.Errorf("%.100q is not an incident of %s", it.Lesson.Case, origin)
		} else if it.Lesson.Advice == "" {
			err = errors.New("a lesson needs advice")
		}
	default:
		return errors.New("it is empty")
	}
	if err == nil && it.ID != k.id(it.key()) {
		err = errors.New("its ID does not match its value")
	}
	if err == nil {
		_, err = json.Marshal(it) // some times can be parsed but not marshaled
	}
	return err
}

func (it *item) checkIndicator() error {
	indicator, evidence := it.Indicator, &it.Evidence
	if err := threatintel.Shareable(indicator); err != nil {
		return err
	}
	parsed, err := claim.Parse(indicator.Kind, indicator.Value)
	switch {
	case err != nil:
		return err
	case parsed.Kind != indicator.Kind || parsed.Value != indicator.Value:
		return fmt.Errorf("%.100q is not in its normal form", indicator.Value)
	case indicator.Confidence > 100 || indicator.Severity < 0 || indicator.Severity > 4 || indicator.Seen.IsZero() ||
		len(evidence.Alert) > 64:
		return errors.New("its confidence, severity, time or alert is out of range")
	// claim.Strict is "tlp:amber+strict".
	case !slices.Contains([]string{"", "tlp:clear", "tlp:white", "tlp:green", "tlp:amber", claim.Strict},
		indicator.TLP):
		return fmt.Errorf("%.40q is not a TLP label", indicator.TLP)
	case !slices.Contains([]string{BasisManual, BasisImport, BasisAlert, BasisHoneypot, BasisFile}, evidence.Basis):
		return fmt.Errorf("%.40q is not a valid basis", evidence.Basis)
	}
	// A missing or unknown threat type is not an error. It is derived from the family and the name.
	if !slices.Contains(claim.Types(), indicator.Type) {
		indicator.Type = claim.Classify(indicator.Family, indicator.Name)
	}
	return nil
}
