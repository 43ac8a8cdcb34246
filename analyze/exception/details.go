package exception

import (
	"cmp"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// Details are the values of an alert with which conditions are compared. An empty one is unknown.
type Details Conditions

func (d *Details) listValues() [len(fields)]*string { return (*Conditions)(d).listValues() }

// ReadEvent returns the details of an event, except for the parameters, which only the web detector knows.
func ReadEvent(e *event.Event) Details {
	d := Details{
		Program: normalizeProgram(cmp.Or(e.TextOf("winlog.event_data.SourceImage"), e.Text(event.ProcessExecutable))),
		Parent:  normalizeProgram(e.Text(event.ProcessParentExecutable)),
	}
	// An access log holds whatever account the client claims.
	if target := cmp.Or(e.Text(event.URLOriginal), e.Text(event.URLFull), e.Text(event.URLPath)); target != "" {
		d.URL = ReadURLPath(target)
	} else {
		d.Account = normalizeAccount(hostmap.AccountOf(e))
	}
	return d
}

// ReadLabels returns the details in an alert's metadata.
func ReadLabels(metadata map[string][]string) (d Details) {
	for i, value := range d.listValues() {
		if values := metadata[fields[i].label]; len(values) == 1 && isPlainValue(values[0]) {
			*value = values[0]
		}
	}
	return d
}

// LabelAlert replaces the details in an alert's metadata, which must belong to that alert alone.
func (d Details) LabelAlert(a *alert.Alert) {
	for i, value := range d.listValues() {
		delete(a.Metadata, fields[i].label)
		a.SetLabel(fields[i].label, strings.Clone(*value))
	}
}

// Intersect returns the details that d and other have in common.
func (d Details) Intersect(other Details) Details {
	others := other.listValues()
	for i, value := range d.listValues() {
		if *value != *others[i] {
			*value = ""
		}
	}
	return d
}

// Cause identifies, together with the addresses of a derived alert, an alert from which it is derived.
type Cause struct{ Detector, Rule, Entity string }

// ListCauses returns the causes in an alert's metadata.
func ListCauses(metadata map[string][]string) (causes []Cause) {
	for _, name := range metadata[alert.LabelCause] {
		detector, rule, _ := strings.Cut(name, ":")
		causes = append(causes, Cause{detector, rule, strings.Join(metadata[alert.LabelCauseEntity], "")})
	}
	return causes
}
