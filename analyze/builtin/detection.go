// Package builtin describes the detections that come with the program: the title, meaning and recommended response of
// each.
//
// The detections themselves are in the packages below it, in analyze/webattack and in analyze/scenario. Each of those
// lists its own as Detection values.
package builtin

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/internal/bilingual"
)

// Part is a group of detections that one engine runs.
type Part string

// The parts.
const (
	Signatures Part = "signatures"
	Web        Part = "web"
	Scenarios  Part = "scenarios"
	Sigma      Part = "sigma"
)

// Text is one text in both languages.
type Text bilingual.Text

// Detection describes one built-in rule.
type Detection struct {
	Part Part
	// Category groups the detections of a part, in lower case with hyphens: reverse-shell.
	Category string
	// ID is the unique identifier used in alerts: the sid of a signature, otherwise Alert.Rule.
	ID         string
	Level      alert.Level
	Title      Text
	Meaning    Text
	Advice     Text
	Techniques []string // ATT&CK technique IDs
	// Proves says what a match shows about the hosts involved.
	Proves evidence.Proof
}
