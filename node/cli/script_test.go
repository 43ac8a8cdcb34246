package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"fengsui/capture/logs/transports"
	"fengsui/internal/testenv"
	"fengsui/internal/testenv/shiftclock"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/console"
	"fengsui/node/module/command"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){
		"fengsui": func() {
			if name := os.Getenv("CONSOLE_FILE"); name != "" { // the one file of this build's console
				console.Files = fstest.MapFS{"dist/" + name: {}}
			}
			if err := shiftclock.Install(); err != nil {
				panic(err)
			}
			os.Exit(Main(os.Args[1:], SystemEnv()))
		},
	})
}

func TestScripts(t *testing.T) {
	captures, hasCaptures := testenv.FindData(t, "pcaps")
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(env *testscript.Env) error {
			// A free UDP address for each script; the node of the script takes it a moment later.
			c, err := net.ListenPacket("udp", "127.0.0.1:0")
			if err != nil {
				return err
			}
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Setenv("ADDR", c.LocalAddr().String())
			env.Setenv("CAPTURES", captures)
			return c.Close()
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"waitfor":      waitFor,
			"exitcode":     exitCode,
			"prints":       printsInTheEnd,
			"tamper":       tamper,
			"remember":     remember,
			"spreadsheet":  checkSpreadsheet,
			"largestpages": func(ts *testscript.TestScript, _ bool, args []string) { checkLargestPages(t, ts, args) },
		},
		Condition: func(cond string) (bool, error) {
			switch cond {
			case "root":
				return os.Geteuid() == 0, nil
			case "captures":
				return hasCaptures, nil
			}
			return false, fmt.Errorf("unknown condition %q", cond)
		},
	})
}

// exitCode N COMMAND… runs the program and checks how it ended; its outputs are then looked at with stdout and stderr.
func exitCode(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: exitcode N fengsui …")
	}
	err := ts.Exec(args[1], args[2:]...)
	got := 0
	if err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("run %v: %v", args[1:], err)
		}
		got = exit.ExitCode()
	}
	if fmt.Sprint(got) != args[0] {
		ts.Fatalf("%v: exit code %d, want %s", args[1:], got, args[0])
	}
}

// remember NAME REGEXP sets a variable to what the expression's group finds in the last output.
func remember(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(found) != 2 {
		ts.Fatalf("no match for %s", args[1])
	}
	ts.Setenv(args[0], found[1])
}

// waitFor DATA waits until the node on that data directory answers and has a leader.
func waitFor(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: waitfor DATA")
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	client := api.NewClient(filepath.Join(ts.MkAbs(args[0]), config.SocketName))
	for range 1500 {
		status, err := client.Status(context.Background())
		if err == nil && status.State == "running" && status.Cluster.Leader != "" {
			return
		}
		<-tick.C
	}
	ts.Fatalf("no node answers on %s", args[0])
}

func TestEveryCommandExplainsItself(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range commands() {
		if seen[c.Name] {
			t.Errorf("%s is listed twice", c.Name)
		}
		seen[c.Name] = true
		if c.Summary == "" || strings.HasSuffix(c.Summary, ".") || c.Run == nil {
			t.Errorf("%s: summary %q", c.Name, c.Summary)
		}
		if !strings.Contains(bodyIn(c, "en"), "    fengsui "+c.Name) {
			t.Errorf("%s: its help has no example", c.Name)
		}
		for _, args := range [][]string{
			append(strings.Fields(c.Name), "--help"), append([]string{"help"}, strings.Fields(c.Name)...),
		} {
			var out, errs bytes.Buffer
			if code := run(t.Context(), args, command.Env{
				Stdin:  strings.NewReader(""),
				Stdout: &out,
				Stderr: &errs,
			}); code != command.ExitDone || errs.Len() != 0 ||
				!strings.Contains(out.String(), "usage: fengsui "+c.Name) {
				t.Errorf("%v: exit %d, %q %q", args, code, out.String(), errs.String())
			}
		}
		var out, errs bytes.Buffer
		if code := run(t.Context(), append(strings.Fields(c.Name), "--no-such-flag"), command.Env{
			Stdin:  strings.NewReader(""),
			Stdout: &out,
			Stderr: &errs,
		}); code != command.ExitUsage || out.Len() != 0 || strings.Count(errs.String(), "\n") == 0 {
			t.Errorf("%s --no-such-flag: exit %d, %q %q", c.Name, code, out.String(), errs.String())
		}
	}
}

func TestConfigHelpIsAConfiguration(t *testing.T) {
	var out, errs bytes.Buffer
	if code := run(t.Context(), []string{"help", "config"}, command.Env{
		Stdin:  strings.NewReader(""),
		Stdout: &out,
		Stderr: &errs,
	}); code != command.ExitDone {
		t.Fatalf("exit %d %s", code, errs.String())
	}
	if _, err := config.Parse("help", "/", out.Bytes(), transports.All()); err != nil {
		t.Error(err)
	}
}

func TestFlagsMayFollowArguments(t *testing.T) {
	f := func(args []string, wantArgs string, wantJSON bool, wantErr string) {
		t.Helper()
		fl := command.NewFlags(command.Env{})
		err := fl.ParseArgs(args, 0, 2, "at most two words")
		got := ""
		if err != nil {
			got = err.Error()
		}
		if got != wantErr || err == nil && (strings.Join(fl.Args, "|") != wantArgs || *fl.JSON != wantJSON) {
			t.Errorf("%v: %v %v, %q", args, fl.Args, *fl.JSON, got)
		}
	}
	f(nil, "", false, "")
	f([]string{"a", "--json", "b"}, "a|b", true, "")
	f([]string{"--json", "a"}, "a", true, "")
	f([]string{"a", "--", "--json"}, "a|--json", false, "")
	f([]string{"--", "-x"}, "-x", false, "")
	f([]string{"a", "b", "c"}, "", false, `unexpected argument "c": want at most two words`)
	f([]string{"a", "--jsn"}, "", false, "unknown flag --jsn; did you mean --json?")
}

// tamper DIR OLD NEW changes a text in the ledger's state of a stopped node, as somebody with access to the disk would.
func tamper(ts *testscript.TestScript, _ bool, args []string) {
	found := false
	ts.Check(filepath.WalkDir(ts.MkAbs(args[0]), func(name string, _ os.DirEntry, err error) error {
		if err != nil || filepath.Base(name) != "state.db" {
			return err
		}
		state := ts.ReadFile(name)
		found = found || strings.Contains(state, args[1])
		// also in pages that are free by now
		return os.WriteFile(name, []byte(strings.ReplaceAll(state, args[1], args[2])), 0o600)
	}))
	if !found {
		ts.Fatalf("the state does not hold %s", args[1])
	}
}
