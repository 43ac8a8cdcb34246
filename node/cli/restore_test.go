package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node/module/command"
)

func TestTheRestoreTestKnowsEveryList(t *testing.T) {
	for _, c := range commands() {
		known := slices.Contains(notOfASite(), c.Name) ||
			slices.ContainsFunc(dataKinds(), func(k dataKind) bool { return strings.HasPrefix(k.list, c.Name) })
		if (strings.HasSuffix(c.Name, " list") || strings.HasPrefix(c.Summary, "list ")) && !known {
			t.Errorf("%s: add it to dataKinds, and to the table in docs/*/backup.md", c.Name)
		}
	}
}

// restoreLab runs nodes as processes and commands in the test. In a command, @ is its directory and {P} a port that it
// keeps.
type restoreLab struct {
	*testing.T
	dir, port string
}

const restorePatience = 30 * time.Second

func (l restoreLab) try(node, line string) (string, error) {
	line, to, _ := strings.Cut(line, " > ")
	args := strings.Fields(strings.NewReplacer("@", l.dir+"/", "{P}", l.port).Replace(line))
	if !slices.Contains(args, "--data") {
		args = append(args, "--data", filepath.Join(l.dir, node))
	}
	var out, errs bytes.Buffer
	ctx, cancel := context.WithTimeout(l.Context(), restorePatience)
	defer cancel()
	if code := run(ctx, args, command.Env{
		Stdin:  strings.NewReader(""),
		Stdout: &out,
		Stderr: &errs,
	}); code != command.ExitDone {
		return out.String(), fmt.Errorf("%s: exit %d: %s", line, code, &errs)
	}
	if to != "" {
		l.write(to, out.String())
	}
	return out.String(), nil
}

func (l restoreLab) must(node, line string) string {
	l.Helper()
	out, err := l.try(node, line)
	if err != nil {
		l.Error(err)
	}
	return out
}

func (l restoreLab) write(name, text string) {
	if err := os.WriteFile(filepath.Join(l.dir, name), []byte(text), 0o600); err != nil {
		l.Fatal(err)
	}
}

// until waits for a check to find nothing, and reports what it found last.
func (l restoreLab) until(check func() (faults []string)) {
	l.Helper()
	faults := check()
	for end := time.Now().Add(restorePatience); len(faults) > 0 && time.Now().Before(end); faults = check() {
		<-time.After(250 * time.Millisecond)
	}
	for _, fault := range faults {
		l.Error(fault)
	}
}

func (l restoreLab) prints(node, line, pattern string) {
	l.Helper()
	l.until(func() []string {
		if out, err := l.try(node, line); !regexp.MustCompile(pattern).MatchString(out) {
			return []string{fmt.Sprintf("%s at %s does not print %s: %s %v", line, node, pattern, out, err)}
		}
		return nil
	})
}

func (l restoreLab) start(node string) (kill func()) {
	// TestMain has put it on the path
	cmd := exec.Command("fengsui", "node", "run", "--data", filepath.Join(l.dir, node))
	var log bytes.Buffer
	cmd.Stderr = &log
	kill = testenv.StartKillable(l.T, cmd)
	l.prints(node, "node status --json", `"leader":"n`)
	if _, err := l.try(node, "node status"); err != nil {
		kill()
		l.Fatalf("%s does not run: %s", node, &log)
	}
	return kill
}

func tagged(text, tag string) string {
	return strings.NewReplacer("{T}", tag, "{N}", map[string]string{"old": "1", "new": "2"}[tag]).Replace(text)
}

func (k dataKind) mark(tag string) string { return tagged(cmp.Or(k.shows, "{T}-x"), tag) }

// fill enters every kind of data, and returns what each list says then.
func (l restoreLab) fill(tag string) map[string]string {
	listener, err := net.Listen("tcp", tagged("127.6.{N}.1:"+l.port, tag)) // for the scan to find
	if err != nil {
		l.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = conn.Write([]byte("SSH-2.0-OpenSSH_9.6\r\n"))
			_ = conn.Close()
		}
	}()
	for name, text := range dataFiles() {
		l.write(tagged(name, tag), tagged(text, tag))
	}
	// The channel needs its folder. Otherwise the first notice, such as that of a full disk, makes it report a failure.
	if err := os.MkdirAll(filepath.Join(l.dir, tag+".drop"), 0o700); err != nil {
		l.Fatal(err)
	}
	for _, k := range dataKinds() {
		for _, step := range k.fill {
			if k.failure == "" {
				l.must("county", tagged(step, tag))
			} else if out, err := l.try("county", tagged(step, tag)); !strings.Contains(fmt.Sprint(out, err), k.failure) {
				l.Errorf("%s: got %v, want the error %q", step, err, k.failure)
			}
		}
	}
	lists := map[string]string{}
	l.until(func() (faults []string) {
		for _, k := range dataKinds() {
			out, err := l.try("county", k.list+" --json")
			lists[k.list] = withoutDiskAlarm(k.list, out)
			if err != nil || k.filled() && !strings.Contains(out, k.mark(tag)) {
				if faults = append(faults,
					fmt.Sprintf("%s does not show %s: %.300s %v", k.list, k.mark(tag), out, err)); k.retry {
					l.must("county", tagged(k.fill[0], tag))
				}
			}
		}
		return faults
	})
	return lists
}

func (k dataKind) filled() bool {
	return k.fill != nil || k.shows != "" || k.list == "triage list"
}

// documented reads from the manual whether what a list shows comes back: from before the backup, and from after it.
func documented(t *testing.T, page, list string) (before, after bool) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	name := strings.Join(strings.Fields(list)[:2], " ")
	for line := range strings.Lines(string(text)) {
		if cells := strings.Split(line, " | "); len(cells) == 4 && strings.Contains(cells[1], "`"+name+"`") {
			yes := regexp.MustCompile(`^(yes|是)`).MatchString
			return yes(cells[2]), yes(cells[3])
		}
	}
	t.Errorf("the table in %s has no row for %s", page, name)
	return false, false
}

// TestARestoreBringsBackWhatTheManualSays fills a county, backs it up to its city, fills it more, loses its machine,
// restores it and compares every list.
func TestARestoreBringsBackWhatTheManualSays(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	keeper, err := net.ListenPacket("udp", "127.0.0.1:0") // the nodes take its port on other loopback addresses
	if err != nil {
		t.Fatal(err)
	}
	defer keeper.Close()
	dir, err := os.MkdirTemp("", "fs") // short, for the sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	l := restoreLab{t, dir, strconv.Itoa(keeper.LocalAddr().(*net.UDPAddr).Port)}

	l.must("city", "node init --site 440100 --node n1 --listen 127.6.0.1:{P} --builtin=false --set store.off=true")
	l.start("city")
	l.must("city", "site invite 440106 --approve > invite")
	l.write("assets.txt", "10.6.8.77 name=printer\n")
	l.write("secret", "a long passphrase\n")
	shown := l.must("county",
		"node init --invite @invite --listen 127.6.0.2:{P} --builtin=false --set metrics.listen=127.6.0.2:{P} --set assets_file=@assets.txt "+
			"--set websites.loopback=true --set capture.home_net=[10.0.0.0/8,127.6.0.0/16] --set passphrase_file=@secret")
	l.write("key", regexp.MustCompile(`([A-Z2-7]{5}-){10}[A-Z2-7]{5}`).FindString(shown))
	kill := l.start("county")
	l.must("county", "user add chen --role duty")
	l.must("county", "site invite 44010699 --approve > town.invite")
	l.must("town", "node init --invite @town.invite --listen 127.6.0.3:{P}")
	l.prints("county", "node status --json", `"connected":true`)
	atBackup := l.fill("old")
	l.must("county", "node backup")
	atLoss := l.fill("new")
	l.must("county", "site revoke 44010699")
	l.must("county", "user disable chen")
	l.prints("city", "directory list assets --site 440106", "new-x")
	l.prints("city", "audit list --site 440106 --limit 3", "stopped")
	l.until(func() (faults []string) { // all is signed for
		for _, m := range regexp.MustCompile(
			`"produced":(\d+).*?"signed":(\d+)`).FindAllStringSubmatch(l.must("city", "ledger reconcile --json"), -1) {
			if m[1] != m[2] {
				faults = append(faults, m[0])
			}
		}
		return faults
	})
	stopped := l.must("county", "user list --json")
	kill()
	if err := os.RemoveAll(filepath.Join(dir, "county")); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Remove(filepath.Join(dir, "assets.txt")),
		os.Remove(filepath.Join(dir, "secret"))); err != nil {
		t.Fatal(err)
	}

	said := l.must("anew", "node restore --from @city/backups/440106 --key @key --node n2")
	t.Log(said)
	var missing []string
	for _, m := range regexp.MustCompile(`(?m)^- ([\w. ]+):`).FindAllStringSubmatch(said, -1) {
		missing = append(missing, m[1])
	}
	if got, want := strings.Join(missing, ", "),
		"assets_file, passphrase_file, later alerts, later changes"; got != want {
		t.Errorf("the restore names %s; want %s", got, want)
	}
	l.prints("anew",
		"config check --show", `(?s)127\.6\.0\.0/16.*config\.d.*assets\.txt.*metrics:\s+listen: "127\.6\.0\.2:`)
	l.start("anew")
	l.prints("anew", "site list", `44010699 .*revoked`)
	l.prints("anew", "user list", `chen .*stopped`)
	// The events since the backup are lost, so a search of that time must not say that there were none.
	l.prints("anew", "query --in events --partial --json source.ip:10.6.9.9", `"status":"partial".*"gaps":\[\{"store":"events"`)
	l.until(func() []string {
		answer, err := (&http.Client{Timeout: restorePatience}).Get("http://127.6.0.2:" + l.port + "/healthz")
		if err != nil {
			return []string{err.Error()}
		}
		defer answer.Body.Close()
		if text, _ := io.ReadAll(answer.Body); !regexp.MustCompile(
			`changes that are not repeated: \d+ \(.*group new-x`).Match(text) {
			return []string{"health does not list what is not repeated: " + string(text)}
		}
		return nil
	})
	atBackup["user list"] = strings.Join(slices.DeleteFunc(strings.SplitAfter(stopped, "\n"), func(line string) bool {
		return strings.Contains(line, "new-x")
	}), "")
	l.compare(atBackup, atLoss)
}

func (l restoreLab) compare(atBackup, atLoss map[string]string) {
	// Entries that come back from the parent are written anew.
	rewritten := regexp.MustCompile(`"(changed|version|revision)":("[^"]*"|\d+)`)
	manual := map[string][2]bool{}
	for _, k := range dataKinds() {
		before, after := documented(l.T, "../../docs/en/backup.md", k.list)
		if b, a := documented(l.T, "../../docs/zh/backup.md", k.list); b != before || a != after {
			l.Errorf("%s: the two languages of the manual differ", k.list)
		}
		manual[k.list] = [2]bool{before, after}
	}
	l.until(func() (faults []string) {
		for _, k := range dataKinds() {
			out, err := l.try("anew", k.list+" --json")
			out = withoutDiskAlarm(k.list, out)
			want := atBackup[k.list]
			if manual[k.list][1] {
				want = atLoss[k.list]
			}
			switch got := [2]bool{strings.Contains(out, k.mark("old")), strings.Contains(out, k.mark("new"))}; {
			case err != nil:
				faults = append(faults, err.Error())
			case k.filled() && got != manual[k.list]:
				faults = append(faults, fmt.Sprintf("%s: from before and after the backup came %v, the manual says %v",
					k.list, got, manual[k.list]))
			case !k.varies && rewritten.ReplaceAllString(out, "") != rewritten.ReplaceAllString(want, ""):
				faults = append(faults, fmt.Sprintf("%s:\n got %.900s\nwant %.900s", k.list, out, want))
			}
		}
		return faults
	})
}
