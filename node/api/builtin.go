package api

import (
	"fengsui/analyze/evidence"
	"fengsui/internal/bilingual"
)

// These are the states of built-in detection at a site. BuiltinOffered means that the detections are available, but no
// policy has yet turned any of them on or all of them off.
const (
	BuiltinOn      = "on"
	BuiltinOff     = "off"
	BuiltinOffered = "offered"
)

// Builtin describes the built-in detections as this node runs them.
type Builtin struct {
	State      string             `json:"state" enum:"on,off,offered" doc:"offered: the site was upgraded, and nobody has decided yet"`
	Version    string             `json:"version" doc:"of the program"`
	Digest     string             `json:"digest" doc:"of the detections; equal where two programs have the same"`
	Groups     []BuiltinGroup     `json:"groups"`
	Detections []BuiltinDetection `json:"detections" doc:"those that were selected"`
}

// BuiltinGroup counts the detections of one category. Part is the type of detector that runs them, and On is the number
// that are enabled.
type BuiltinGroup struct {
	Part     string `json:"part" enum:"signatures,web,scenarios,sigma"`
	Category string `json:"category"`
	Total    int    `json:"total"`
	On       int    `json:"on"`
}

// BuiltinText is one text in both languages.
type BuiltinText bilingual.Text

// BuiltinDetection is one built-in rule.
type BuiltinDetection struct {
	ID         string      `json:"id" doc:"the sid or rule of its alerts"`
	Part       string      `json:"part" enum:"signatures,web,scenarios,sigma"`
	Category   string      `json:"category"`
	Level      int         `json:"level" doc:"1 the worst"`
	Title      BuiltinText `json:"title"`
	Meaning    BuiltinText `json:"meaning"`
	Advice     BuiltinText `json:"advice"`
	Techniques []string    `json:"techniques" doc:"of ATT&CK"`
	// Proves is the most that one alert of the detection can prove.
	Proves evidence.Strength `json:"proves,omitempty" enum:"suspicious,conclusive" doc:"how strongly a match can show a compromise"`
	On     bool              `json:"on"`
	OffBy  string            `json:"off_by,omitempty" doc:"the policy that switches it off: ISSUER/builtin/NAME, or ISSUER/overrides/NAME"`
}

// BuiltinFilter selects the built-in detections that Builtin.Detections lists.
type BuiltinFilter struct {
	Select string `query:"select" maxLength:"200" doc:"all, a part, PART/CATEGORY or an id; absent: only the counts"`
}

// BuiltinSwitch turns built-in detections on or off.
type BuiltinSwitch struct {
	On      bool     `json:"on"`
	Select  []string `json:"select" minItems:"1" maxItems:"1000" doc:"each is all, a part, PART/CATEGORY or an id"`
	Subtree bool     `json:"subtree,omitempty" doc:"also at every site below"`
}
