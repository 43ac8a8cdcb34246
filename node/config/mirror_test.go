package config

import (
	"strings"
	"testing"

	"fengsui/capture/logs/transports"
)

func TestTrueFalseOrAuto(t *testing.T) {
	for text, want := range map[string][2]bool{
		"":      {true, true},
		"auto":  {true, true},
		"true":  {true, false},
		"false": {false, false},
		"False": {false, false},
	} {
		file := minimal
		if text != "" {
			file += "capture: {checksum_validation: " + text + "}\n"
		}
		c, err := Parse("f.yaml", "/", []byte(file), transports.All())
		if err != nil {
			t.Fatal(err)
		}
		if got := [2]bool{c.ChecksumValidation, c.Mirror.ChecksumAuto}; got != want {
			t.Errorf("%q: validation and auto are %v, want %v", text, got, want)
		}
	}
	if _, err := Parse("f.yaml",
		"/",
		[]byte(minimal+
			"capture: {vlan_tracking: maybe}\n"), transports.All()); err == nil ||
		!strings.Contains(err.Error(), "is not true, false or auto") {
		t.Errorf("a wrong word: %v", err)
	}
}

func TestTheDottedKeyGivesWayToACaptureSection(t *testing.T) {
	const dotted = "capture.external_net: any\n"
	const own = "capture:\n  external_net: 10.0.0.0/8\n"
	for text, want := range map[string]string{
		"": "any", dotted: "any", dotted + "capture:\n  fold_window: 5s\n": "any",
		dotted + own: "10.0.0.0/8", own + dotted: "10.0.0.0/8",
	} {
		c, err := Parse("f.yaml", "/", []byte(minimal+text), transports.All())
		if err != nil {
			t.Fatal(err)
		}
		if c.ExternalNet != want {
			t.Errorf("%q: external_net is %s, want %s", text, c.ExternalNet, want)
		}
	}
}
