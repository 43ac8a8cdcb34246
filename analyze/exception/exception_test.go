package exception

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
)

func mustNormalize(t *testing.T, c Conditions) Conditions {
	t.Helper()
	normal, err := c.Normalize()
	if err != nil {
		t.Fatalf("Normalize(%+v) = %v, want no error", c, err)
	}
	return normal
}

func TestURLConditionMatchesOnlyUnambiguousPaths(t *testing.T) {
	for condition, targets := range map[string]map[string]bool{
		"/bi/query": {
			"/bi/query?sql=1": true, "//bi/./query/": true, "/bi/%71uery": true, "http://bi.example/bi/query": true,
			"/bi/query;jsessionid=A1.n2": true, "/bi/query2": false, "/bi/query/x": false, "/BI/query": false,
			"/login?/bi/query": false, "/a.php/../bi/query": false, "/bi%2fquery": false, "/bi/query#/../a": false,
			"/bi/query;jsessionid=1/../../admin": false, "/bi/query%00.php": false,
		},
		"/bi/*": {
			"/bi/a/b": true, "/bi/%E6%8A%A5%E8%A1%A8": true, "/bi2/a": false, "/bi/../admin": false, "/bi/%2e%2e/admin": false,
			"/bi/%252e%252e/admin": false, "/bi/..;/admin": false, `/bi/..\admin`: false, "/bi/%c0%ae%c0%ae/admin": false,
			"/bi/..%20/admin": false, "/bi/%u002e%u002e/admin": false, "/bi/*": false, "/bi/" + strings.Repeat("a", 400): false,
		},
		"/person/{id}/query": {"/person/13800138000/query": true, "/person/li@gd.example/query": true, "/person/x/query": false},
	} {
		c := mustNormalize(t, Conditions{URL: condition})
		for target, want := range targets {
			if got := c.Matches(Details{URL: ReadURLPath(target)}); got != want {
				t.Errorf("%s matches %s: got %v, want %v", condition, target, got, want)
			}
		}
	}
}

func TestProgramConditionMatchesOnlyItsFullPath(t *testing.T) {
	for condition, paths := range map[string]map[string]bool{
		`"C:\Program Files\Backup\job.exe"`: {
			`c:/program files//BACKUP/./Job.exe`: true, `\\?\C:\Program Files\Backup\job.exe`: true, "job.exe": false,
			`C:\Users\li\Program Files\Backup\job.exe`: false, `C:\Program Files \Backup\job.exe`: false,
			`C:\Program Files\Backup\job.exe:x.exe`: false, "C:\\Program Files\\Bac\u212aup\\job.exe": false,
		},
		`\\files\tools\*`: {`\\FILES\tools\a.exe`: true, `\\files\tools\..\pub\a.exe`: false, `\\files2\tools\a.exe`: false},
		"/opt/backup/*":   {"/opt//backup/bin/job": true, "/opt/Backup/job": false, "/opt/backup/../../tmp/x": false, "": false},
	} {
		c := mustNormalize(t, Conditions{Parent: condition})
		for path, want := range paths {
			if got := c.Matches(Details{Parent: normalizeProgram(path)}); got != want {
				t.Errorf("%s matches %s: got %v, want %v", condition, path, got, want)
			}
		}
	}
}

func TestConditionsThatNarrowNothingAreRefused(t *testing.T) {
	for _, query := range []string{
		"", "url=", "url= ", "url=/*", "url=/./*", "url=/a*", "url=a", "url=/a?b=1", "url=http://a.example/b", "url=/a&url=/b",
		"program=job.exe", `program=C:\*`, `parent=*\job.exe`, `parent=\\*`, "parameter=,", "parameter=*", "account=root", "port=80",
	} {
		if _, c, err := SplitDetector("web?" + query); err == nil {
			t.Errorf("SplitDetector(web?%s) = %+v, want an error", query, c)
		}
	}
}

func TestWarningsNameWhatAnIntruderCanChoose(t *testing.T) {
	for c, want := range map[Conditions][]string{
		{URL: "/a"}: nil,
		{Parent: `C:\Program Files\Backup\job.exe`}:   nil,
		{Parent: "/bin/bash", Account: `db1\backup`}:  nil,
		{Program: `C:\Users\Public\job.exe`}:          {WarningWritable},
		{Program: `C:\Windows\System32\vssadmin.exe`}: {WarningCommon},
		{Parent: "/bin/bash"}:                         {WarningCommon},
	} {
		if got := mustNormalize(t, c).ListWarnings(); !slices.Equal(got, want) {
			t.Errorf("the warnings of %s are %v, want %v", c, got, want)
		}
	}
}

func TestSummaryKeepsOnlyTheDetailsOfAllRepeats(t *testing.T) {
	var got []Details
	newID := func() (id [16]byte) { return id }
	fold := alert.NewFold(time.Minute, newID, func(a *alert.Alert) { got = append(got, ReadLabels(a.Metadata)) })
	for _, parameter := range []string{"sql", "sql", "id", "sql", "sql"} {
		a := &alert.Alert{}
		Details{URL: "/q", Parameter: parameter}.LabelAlert(a)
		fold.Add(a)
	}
	fold.Flush()
	if want := []Details{{URL: "/q", Parameter: "sql"}, {URL: "/q"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func FuzzSplitDetector(f *testing.F) {
	f.Add("web?url=/bi/a%26b/*&parameter=sql，cookie:x")
	f.Add(`sigma?program=C:\A b\c.exe&parent=/opt/*&account=Li@corp.example`)
	f.Add(`sigma?account=10.0.0.5\root`)
	f.Add(`sigma?account=Li @corp`)
	f.Add(`sigma?program="/opt/job "&url="/a "`)
	f.Fuzz(func(t *testing.T, text string) {
		detector, want, err := SplitDetector(text)
		if err != nil {
			return
		}
		if _, got, err := SplitDetector(JoinDetector(detector, want)); got != want || err != nil {
			t.Errorf("%q came back as %+v, %v; want %+v", text, got, err, want)
		}
	})
}
