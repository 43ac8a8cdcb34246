package logfile

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestContinuedLinesAreJoined(t *testing.T) {
	const postgres = "2026-03-02 10:00:00.000 CST [7] LOG:  statement: "
	for name, want := range map[string][]string{
		"PostgreSQL":            {postgres + "SELECT a,\n\t  b\n\t\n\tFROM t", postgres + "COMMIT"},
		"PostgreSQL in Chinese": {"2026-03-02 10:00:00 CST 日志:  语句: SELECT\r\n\t1", postgres + "COMMIT"},
		"PostgreSQL's CSV": {
			"2026-03-02 10:00:00.000 CST,\"li\",LOG,\"statement: SELECT \"\"a\"\"\n\nFROM t\",,", "2026-03-02 10:00:01.000 CST,,",
		},
		"MySQL's general log": {
			"2026-03-02T02:00:00.000000Z\t   12 Query\tSELECT a\n\nFROM t", "260302 10:00:01\t   12 Query\tSELECT 'a:  b'",
			"\t\t   12 Query\tSELECT\n\t1", "/usr/sbin/mysqld, Version: 8.0.36 (MySQL). started with:", "\t\t   12 Quit\t",
		},
		"MySQL's slow log": {
			"# Time: 260302 10:00:00\n# User@Host: a[a] @  [10.0.0.1]\nSET timestamp=1;\nSELECT\n1;",
			"# User@Host: a[a] @  [10.0.0.1]\nSELECT 2;", "# Time: 260302 10:00:09\n# User@Host: b[b] @ localhost []\nSELECT 3;",
		},
		"Java": {
			"10:00 ERROR failed\njava.io.IOException: no\n\tat a.B.c(B.java:1)\nCaused by: a.BException\n\t... 3 more", "10:01 INFO",
		},
		"Spring and MyBatis": {"10:00 ERROR failed\n\na.BException: \n### Cause: no\n\tat a.B.c(B.java:1)", "### title"},
		"other lines":        {"a: b", "\tc", "  at noon", "www.example.cn 10.0.0.1", `{"a":1}`, "\tat a.B.c(B.java:1)"},
	} {
		// The filler puts the end of the reader's first buffer into the records.
		filler := strings.Repeat("x", HeadBytes-20)
		text := "\n#\n" + filler + "\n" + strings.Join(want, "\n") + "\n"
		for _, source := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			if got, err := records(source, 0); err != nil || !slices.Equal(got[2:], want) {
				t.Errorf("%s: got %q, %v, want %q", name, got[2:], err, want)
			}
		}
	}
}

func TestJoiningLosesNoLineOfALongRecord(t *testing.T) {
	got, err := records(strings.NewReader("LOG:  one\n\ttwo\n\tthree\n"), 16)
	if want := []string{"LOG:  one\n\ttwo", "\tthree"}; !slices.Equal(got, want) || err != nil {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestAFollowedFileWaitsOnlyForAnUnfinishedContinuation(t *testing.T) {
	for text, want := range map[string]string{
		"LOG:  one\n": "LOG:  one", "LOG:  one\nLOG": "LOG:  one", "LOG:  one\n\ttwo\n": "LOG:  one\n\ttwo", "LOG:  one\n\ttw": "",
	} {
		var s Splitter
		if _, got, _ := s.Split([]byte(text), false); string(got) != want {
			t.Errorf("Split(%q) = %q, want %q", text, got, want)
		}
	}
}
