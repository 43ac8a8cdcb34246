// Package platformdata holds the records that a site exchanges with other vendors' platforms, below it and above it. A
// record is the current state of one item that can change, such as a ticket, an indicator or a day's statistics. Its
// kind and ID identify it, so that a repeated upload stores nothing twice. docs/en/platforms.md is the contract.
package platformdata

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/thirdparty"
)

// Kinds of records.
const (
	KindIncident   = "incident"
	KindWarning    = "warning"
	KindTicket     = "ticket"
	KindIntel      = "intel"
	KindLesson     = "lesson"
	KindReport     = "report"
	KindStatistics = "statistics"
	KindPosture    = "posture"
)

// Kinds lists the kinds of records.
func Kinds() []string {
	return []string{
		KindIncident, KindWarning, KindTicket, KindIntel, KindLesson, KindReport, KindStatistics, KindPosture,
	}
}

// States of an incident, a warning or a ticket.
const (
	StateOpen   = "open"
	StateClosed = "closed"
)

// Limits of one record. Texts are counted in characters.
const (
	maxTitleLength = 200
	maxTextLength  = 20_000
	maxFieldLength = 2000
	maxValueLength = 1000
	maxMembers     = 100 // of numbers, and of fields
	maxRecordBytes = 128 << 10
)

var (
	idPattern   = lazyregexp.New(`^[A-Za-z0-9._:-]{1,128}$`)
	namePattern = lazyregexp.New(`^[\pL\pN _.-]{1,64}$`)
)

// PlatformRecord is a record as the interface carries it. Check says which members each kind needs.
type PlatformRecord struct {
	Kind      string             `json:"kind" doc:"incident, warning, ticket, intel, lesson, report, statistics or posture"`
	ID        string             `json:"id" doc:"the sender's own; the same again replaces the record"`
	Withdrawn bool               `json:"withdrawn,omitempty" doc:"removes the record; only kind and id are needed"`
	Time      time.Time          `json:"time,omitzero" doc:"of its last change"`
	Site      string             `json:"site,omitempty" doc:"the code of the site that it is about"`
	Title     string             `json:"title,omitempty"`
	Text      string             `json:"text,omitempty"`
	State     string             `json:"state,omitempty" doc:"open or closed"`
	Severity  int                `json:"severity,omitempty" doc:"1 is the gravest, 4 the least"`
	Value     string             `json:"value,omitempty" doc:"of intel: an address, network, domain, URL or digest"`
	Numbers   map[string]float64 `json:"numbers,omitempty"`
	Fields    map[string]string  `json:"fields,omitempty"`
}

// PlatformRecords is a list of records, in an upload or on its way down.
type PlatformRecords struct {
	Records []PlatformRecord `json:"records"`
}

// Item is one of this site's own records, ready to be sent.
type Item struct {
	PlatformRecord
	// Complete adds the parts that are costly to read. It may be nil. They change only when another member changes.
	Complete func(context.Context, *PlatformRecord) error
	// Propose is set for an incident or warning on which the platform above should open a case.
	Propose bool
	// Retract is set if the record is to be withdrawn once it is no longer listed. Cases, reports and statistics drop
	// out of the lists by age, and stay valid.
	Retract bool
}

// MaskFunc masks the personal data in values by field name, and leaves out the fields that are hidden.
type MaskFunc func(map[string]string) map[string]string

// Key identifies the record among those of its sender.
func (r *PlatformRecord) Key() string { return r.Kind + "/" + r.ID }

// Check returns an error that begins with the name of the first member that is wrong.
func (r *PlatformRecord) Check() error {
	switch {
	case !slices.Contains(Kinds(), r.Kind):
		return fmt.Errorf("kind: %.40q is none of %s", r.Kind, strings.Join(Kinds(), ", "))
	case !idPattern.MatchString(r.ID):
		return errors.New("id: want 1 to 128 letters, digits and ._:-")
	case r.Withdrawn:
		return nil
	case r.Severity < 0 || r.Severity > 4:
		return fmt.Errorf("severity: %d, want 1 to 4", r.Severity)
	case r.State != "" && r.State != StateOpen && r.State != StateClosed:
		return fmt.Errorf("state: %.40q is none of %s", r.State, StateOpen+", "+StateClosed)
	}
	if member := r.findMissingMember(); member != "" {
		return fmt.Errorf("%s: a record of the kind %s needs it", member, r.Kind)
	}
	if err := thirdparty.CheckTime(r.Time); err != nil {
		return err
	}
	if _, err := identity.ParseSite(r.Site); err != nil && r.Site != "" {
		return fmt.Errorf("site: %w", err)
	}
	if err := r.checkSizes(); err != nil {
		return err
	}
	if score := r.Numbers["score"]; r.Kind == KindPosture && (score < 0 || score > 100) {
		return errors.New("numbers.score: want 0 to 100")
	}
	return r.checkValue()
}

func (r *PlatformRecord) findMissingMember() string {
	isCase := r.Kind == KindIncident || r.Kind == KindWarning || r.Kind == KindTicket
	isDocument := r.Kind == KindReport || r.Kind == KindLesson
	switch {
	case r.Time.IsZero():
		return "time"
	case (isCase || isDocument) && strings.TrimSpace(r.Title) == "":
		return "title"
	case isCase && r.State == "":
		return "state"
	case isDocument && strings.TrimSpace(r.Text) == "":
		return "text"
	case r.Kind == KindIntel && r.Value == "":
		return "value"
	case (r.Kind == KindStatistics || r.Kind == KindPosture) && len(r.Numbers) == 0:
		return "numbers"
	}
	return ""
}

func (r *PlatformRecord) checkSizes() error {
	if len(r.Numbers) > maxMembers || len(r.Fields) > maxMembers {
		return fmt.Errorf("numbers, fields: each has at most %d members", maxMembers)
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(r.Numbers)), slices.Sorted(maps.Keys(r.Fields))) {
		if !namePattern.MatchString(name) {
			return fmt.Errorf("numbers, fields: the name %.70q is not 1 to 64 letters, digits, spaces and ._-", name)
		}
		if err := checkLength("fields."+name, r.Fields[name], maxFieldLength); err != nil {
			return err
		}
	}
	if r.size() > maxRecordBytes {
		return fmt.Errorf("text, fields: a record has at most %d KiB", maxRecordBytes>>10)
	}
	return errors.Join(checkLength("title", r.Title, maxTitleLength), checkLength("text", r.Text, maxTextLength),
		checkLength("value", r.Value, maxValueLength))
}

func checkLength(member, text string, limit int) error {
	if utf8.RuneCountInString(text) > limit {
		return fmt.Errorf("%s: this member has at most %d characters", member, limit)
	}
	return nil
}

func (r *PlatformRecord) checkValue() error {
	if r.Value == "" {
		return nil
	}
	if r.Kind != KindIntel {
		return errors.New("value: only intel has one")
	}
	parsed, err := claim.Parse(r.Fields["kind"], r.Value)
	if err != nil {
		return fmt.Errorf("value: %w", err)
	}
	if parsed.Kind == "email" || strings.EqualFold(r.Fields["tlp"], claim.Red) {
		return errors.New("value: mail addresses and TLP:RED are not exchanged")
	}
	return nil
}

// size estimates the bytes of the record's content.
func (r *PlatformRecord) size() int {
	const numberBytes = 8
	size := len(r.ID) + len(r.Title) + len(r.Text) + len(r.Value)
	for name, text := range r.Fields {
		size += len(name) + len(text)
	}
	for name := range r.Numbers {
		size += len(name) + numberBytes
	}
	return size
}

// Masked returns the record as it may leave the site: without personal data or empty fields, and with its texts cut to
// their limits. An indicator with personal data in its value loses the value, and then fails Check.
func (r *PlatformRecord) Masked(mask MaskFunc) PlatformRecord {
	// One call masks all texts, so that a field's value is also replaced in the others. No field's name has an "@".
	const title, text, value = "@title", "@text", "@value"
	texts := map[string]string{}
	maps.Copy(texts, r.Fields)
	texts[title] = r.Title
	texts[text] = r.Text
	texts[value] = r.Value
	texts = mask(texts)

	out := *r
	out.Time = r.Time.UTC()
	out.Title = Clip(texts[title], maxTitleLength)
	out.Text = Clip(texts[text], maxTextLength)
	if texts[value] != r.Value {
		out.Value = ""
	}
	out.Fields = map[string]string{}
	for name := range r.Fields {
		if texts[name] != "" {
			out.Fields[name] = Clip(texts[name], maxFieldLength)
		}
	}
	return out
}

// Clip cuts a text to limit characters, and marks the cut with an ellipsis.
func Clip(text string, limit int) string {
	if utf8.RuneCountInString(text) <= limit {
		return text
	}
	return string([]rune(text)[:limit-1]) + "…"
}
