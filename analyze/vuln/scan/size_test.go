package scan

import (
	"errors"
	"strings"
	"testing"

	"fengsui/analyze/document"
)

func TestValuesAreCountedBeforeParsing(t *testing.T) {
	for text, want := range map[string]int{
		`{"a":"x,{\"","b":[1,2],"c":{ }}` + "\n{}\n": 7,
		`[ {"a":[]},{} ]`: 4,
		`<?xml version="1.0"?><a b="1"><!-- <c/> --><d><![CDATA[<e f="2">]]></d></a>`: 3,
		"a,b,c\n1,\"\",\"x,\ny\"\n,,\nprinted line\n":                                 7,
	} {
		if err := checkSize([]byte(text), want); err != nil {
			t.Errorf("%q at its size: %v", text, err)
		}
		if err := checkSize([]byte(text), want-1); !errors.Is(err, document.ErrTooLarge) {
			t.Errorf("%q past its size: %v", text, err)
		}
	}
}

func TestALargeReportIsRefusedUnparsed(t *testing.T) {
	// a parser would stop at the question mark
	text := `{"a":?` + strings.Repeat(",1", document.UntrustedLimits().Values)
	if _, err := Read(strings.NewReader(text)); !errors.Is(err, document.ErrTooLarge) {
		t.Error(err)
	}
}
