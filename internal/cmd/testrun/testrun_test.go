package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

const events = `{"Action":"pass","Package":"fengsui/a","Test":"TestGood"}
{"Action":"output","Package":"fengsui/a","Test":"TestRoot","Output":"    a_test.go:9: needs root\n"}
{"Action":"skip","Package":"fengsui/a","Test":"TestRoot"}
{"Action":"skip","Package":"fengsui/a","Test":"TestSoakLong/part"}
{"Action":"pass","Package":"fengsui/a","Elapsed":2}
`

func summary(t *testing.T, events string, strict bool) (string, bool) {
	t.Helper()
	excused, err := parseAllowedSkips("# comment\na TestSoak* make:soak takes ten minutes\n")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	res := newResults(&out)
	if err := res.read(strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	out.WriteString(res.formatDetails(excused))
	ok := res.report(excused, strict)
	return out.String(), ok
}

func TestSkipsAreCountedOrFail(t *testing.T) {
	out, ok := summary(t, events, false)
	if !ok || !strings.Contains(out, "1  needs root: fengsui/a TestRoot") ||
		!strings.Contains(out, "takes ten minutes") || !strings.HasSuffix(out, "\n1 passed, 0 failed, 2 skipped\n") {
		t.Errorf("%v\n%s", ok, out)
	}
	out, ok = summary(t, events, true)
	if ok || !strings.Contains(out, "FAILED fengsui/a TestRoot skipped: needs root") ||
		!strings.HasSuffix(out, "\n1 passed, 1 failed, 1 skipped\n") {
		t.Errorf("strict: %v\n%s", ok, out)
	}
}

func TestMissingDataFailsNoSystemRun(t *testing.T) {
	if out, ok := summary(t, strings.ReplaceAll(events, "needs root", testenv.MissingData+": pcaps"), true); !ok {
		t.Errorf("got a failure, want a skip:\n%s", out)
	}
}

func TestEveryTestIsInOneShard(t *testing.T) {
	t.Chdir(t.TempDir())
	names := []string{"TestA", "TestAB", "Test_c", "Test中文", "FuzzD", "Example", "ExampleE"}
	os.WriteFile("a_test.go", []byte("func "+strings.Join(names, "() {}\nfunc ")+"() {}\n"), 0o644)
	for _, name := range names {
		count := 0
		for _, shard := range []string{"1/3", "2/3", "3/3"} {
			pattern, err := selectShard(shard, []string{"fengsui"})
			if err != nil {
				t.Fatal(err)
			}
			count += len(regexp.MustCompile(pattern).FindAllString(name, 1))
		}
		if count != 1 {
			t.Errorf("%s is in %d shards, want one", name, count)
		}
	}
	for _, shard := range []string{"0/3", "4/3", "1/0", "1", "1/2x"} {
		if _, err := selectShard(shard, nil); err == nil {
			t.Errorf("the shard %q is accepted", shard)
		}
	}
}

func TestFailedDemoFailsTheRun(t *testing.T) {
	for program, want := range map[string]bool{"true": true, "false": false, "./missing": false} {
		var out strings.Builder
		res := newResults(&out)
		runner{program: program, out: &out}.runDemo(res)
		if got := res.report(nil, false); got != want {
			t.Errorf("%s: passed = %v, want %v:\n%s", program, got, want, &out)
		}
	}
}

func TestCachedPackagesAreCounted(t *testing.T) {
	const cached = `{"Action":"output","Package":"fengsui/b","Output":"ok  \tfengsui/b\t(cached)\n"}
{"Action":"pass","Package":"fengsui/b"}
`
	out, _ := summary(t, events+cached, false)
	if want := "2 of 0 packages are done after"; !strings.Contains(out, want) ||
		!strings.Contains(out, "1 of them from the cache") {
		t.Errorf("got:\n%s\nwant two packages done, and one of them from the cache", out)
	}
}

func TestOnlyPlainRunsUseCachedResults(t *testing.T) {
	for want, runners := range map[bool][]runner{true: {{}}, false: {{count: 20}, {system: true}}} {
		for _, r := range runners {
			flags := strings.Join(r.command(false, nil).Args, " ")
			if got := !strings.Contains(flags, "-count") && !strings.Contains(flags, "-shuffle"); got != want {
				t.Errorf("%+v: got the flags %s, want cacheable = %v", r, flags, want)
			}
		}
	}
}

func TestNoFailureIsLost(t *testing.T) {
	for want, more := range map[string]string{
		"does not compile": `{"Action":"build-output","Output":"does not compile\n"}` +
			"\n" + `{"Action":"fail","Package":"fengsui/b"}`,
		"panic: timed out": `{"Action":"output","Package":"fengsui/b","Test":"TestX","Output":"panic: timed out\n"}` +
			"\n" + `{"Action":"fail","Package":"fengsui/b"}`,
		"FAILED fengsui/b": `{"Action":"fail","Package":"fengsui/b","Test":"TestX"}` +
			"\n" + `{"Action":"pass","Package":"fengsui/b","Test":"TestX"}`,
	} {
		if out, ok := summary(t, events+more+"\n",
			false); ok || !strings.Contains(out, want) || !strings.Contains(out, " 1 failed") {
			t.Errorf("%s: %v\n%s", want, ok, out)
		}
	}
}

func TestSelectionNamesExactlyTheSkipped(t *testing.T) {
	packages, pattern := selectTests([]testID{{"b", "TestA/x.(y)"}, {"a", "TestB"}, {"b", "TestC"}})
	if got := strings.Join(packages, " ") + " " + pattern; got != `a b ^TestA$/^x\.\(y\)$|^TestB$|^TestC$` {
		t.Error(got)
	}
}

// An excuse must not outlive its test, nor point to a way of running it that does not exist.
func TestEveryExcuseNamesWhatExists(t *testing.T) {
	t.Chdir("../../..")
	read := func(patterns ...string) (all string) {
		for _, pattern := range patterns {
			names, _ := filepath.Glob(pattern)
			for _, name := range names {
				text, err := os.ReadFile(name)
				if err != nil {
					t.Fatal(err)
				}
				all += string(text)
			}
		}
		return all
	}
	excused, err := parseAllowedSkips(read(allowedSkipsFile))
	if err != nil || len(excused) == 0 {
		t.Fatal(allowedSkipsFile, err)
	}
	makefiles := read("Makefile", "deploy/*.mk", "deploy/make/*.mk")
	for _, e := range excused {
		code := read("." + strings.TrimPrefix(e.pkg, "fengsui") + "/*_test.go")
		top, _, _ := strings.Cut(e.pattern, "/")
		if !regexp.MustCompile(`func ` + strings.ReplaceAll(top, "*", `\w*`) + `\(`).MatchString(code) {
			t.Errorf("%s has no %s", e.pkg, e.pattern)
		}
		kind, what, _ := strings.Cut(e.runBy, ":")
		if kind == "make" && !strings.Contains(makefiles, "\n"+what+":") ||
			kind == "child" && !strings.Contains(code, "func "+what+"(") ||
			kind == "env" && !strings.Contains(code, what) {
			t.Errorf("%s %s: there is no %s", e.pkg, e.pattern, e.runBy)
		}
	}
}
