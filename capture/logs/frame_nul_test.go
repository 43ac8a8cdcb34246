package logs

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestNULEndsASyslogMessage(t *testing.T) {
	all := func(r io.Reader) (got []string) {
		for f := NewFrames(r, Unknown); ; {
			line, _, err := f.Next()
			if err != nil {
				return got
			}
			got = append(got, string(line))
		}
	}
	for stream, want := range map[string][]string{
		"<11>a\x00<11>b\x00<11>c\x00":        {"<11>a", "<11>b", "<11>c"},
		"<11>a\n\x00<11>b\n\x00":             {"<11>a", "<11>b"},
		"<11>error\n  at f\n  at g\x00<11>b": {"<11>error\n  at f\n  at g", "<11>b"},
		"<11>a\x00b\x00<c\n<11>d\ne\n":       {"<11>a\x00b\x00<c", "<11>d", "e"},
	} {
		if got := all(strings.NewReader(stream)); !slices.Equal(got, want) {
			t.Errorf("%q: %q", stream, got)
		}
	}
	if got := all(iotest.OneByteReader(strings.NewReader(
		"<11>a\x00<11>b\x00"))); !slices.Equal(got, []string{"<11>a", "<11>b"}) {
		t.Errorf("byte by byte: %q", got)
	}
	r, w := io.Pipe()
	defer w.Close()
	go func() { _, _ = w.Write([]byte("<11>alone\x00")) }()
	if line, _, err := NewFrames(r, Unknown).Next(); string(line) != "<11>alone" || err != nil {
		t.Errorf("on an open connection: %q, %v", line, err)
	}
}
