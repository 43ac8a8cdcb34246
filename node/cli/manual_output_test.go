package cli

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/node/infra/sampledata"
)

// manualExample is a command that a page of the manual prints after "$ ", with the lines of output below it.
type manualExample struct {
	words  []string
	output []string
}

// readManualExamples returns the examples in the code blocks of a page below docs.
func readManualExamples(t *testing.T, page string) []manualExample {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../docs", page))
	if err != nil {
		t.Fatal(err)
	}
	var examples []manualExample
	inExample := false
	for line := range strings.SplitSeq(string(text), "\n") {
		switch {
		case strings.HasPrefix(line, "$ "):
			examples = append(examples, manualExample{words: strings.Fields(line)[1:]})
			inExample = true
		case strings.HasPrefix(line, "```"):
			inExample = false
		case inExample:
			last := &examples[len(examples)-1]
			last.output = append(last.output, line)
		}
	}
	if len(examples) == 0 {
		t.Fatalf("%s has no examples", page)
	}
	return examples
}

// firstMissingLine returns the first printed line that the output lacks, or "" if it has all of them in order.
// A "…" stands for any text, and the width of columns is ignored.
func firstMissingLine(printed []string, output string) string {
	collapseSpaces := func(line string) string { return strings.Join(strings.Fields(line), " ") }
	remaining := strings.Split(output, "\n")
	for _, want := range printed {
		if want == "" || want == "…" {
			continue
		}
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(collapseSpaces(want)), "…", ".+") + "$")
		index := slices.IndexFunc(remaining, func(line string) bool {
			return pattern.MatchString(collapseSpaces(line))
		})
		if index < 0 {
			return want
		}
		remaining = remaining[index+1:]
	}
	return ""
}

// checkManualExample runs an example in dir, against the node in dir/node if it needs one, and returns how the output
// differs from the page.
func checkManualExample(t *testing.T, dir string, example manualExample) (faults []string) {
	t.Helper()
	// TestMain has put fengsui on the path.
	cmd := exec.CommandContext(t.Context(), example.words[0], example.words[1:]...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "LC_ALL=C", "FENGSUI_LANG=en", "FENGSUI_DATA="+filepath.Join(dir, "node"))
	output, err := cmd.CombinedOutput()
	var exitErr *exec.ExitError
	if err != nil && !errors.As(err, &exitErr) { // Some examples show a refusal, so only the output decides.
		t.Fatal(err)
	}
	missing := firstMissingLine(example.output, string(output))
	if missing == "" {
		return nil
	}
	return []string{strings.Join(example.words, " ") + " does not print\n" + missing + "\nbut\n" + string(output)}
}

func TestManualShowsTheOutputOfDetect(t *testing.T) {
	for _, page := range []string{"en/detect.md", "zh/detect.md"} {
		t.Run(page, func(t *testing.T) {
			lab := restoreLab{T: t, dir: t.TempDir()}
			lab.write("demo.rules", string(sampledata.Rules()))
			lab.write("county.pcap.gz", string(sampledata.Capture()))
			for _, example := range readManualExamples(t, page) {
				if example.words[0] == "cat" { // The page shows a file that later examples read.
					lab.write(example.words[1], strings.Join(example.output, "\n")+"\n")
					continue
				}
				for _, fault := range checkManualExample(t, lab.dir, example) {
					t.Error(fault)
				}
			}
		})
	}
}

func TestManualShowsTheOutputOfSelftest(t *testing.T) {
	// Holding the port on 127.0.0.1 keeps other tests from choosing it, while the node uses it on another loopback
	// address.
	reserved, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer reserved.Close()
	dir, err := os.MkdirTemp("", "fs") // The path of the node's socket must be short.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	lab := restoreLab{t, dir, strconv.Itoa(reserved.LocalAddr().(*net.UDPAddr).Port)}
	lab.must("node", "node init --site 440106 --node n1 --listen 127.6.0.1:{P} --set store.off=true")
	lab.start("node")

	for _, page := range []string{"en/sensor-health.md", "zh/sensor-health.md"} {
		for _, example := range readManualExamples(t, page) {
			// A new node puts its built-in rules in force shortly after it has a leader.
			lab.until(func() []string { return checkManualExample(t, dir, example) })
		}
	}
}

func TestStaleOutputInTheManualIsFound(t *testing.T) {
	printed := []string{"90 rules,  took …", "…", "done"}
	for output, want := range map[string]string{
		"90 rules, took 4s\nmore\ndone": "",
		"136 rules, took 4s\ndone":      printed[0],
		"done\n90 rules, took 4s":       "done",
	} {
		got := firstMissingLine(printed, output)
		if got != want {
			t.Errorf("%q lacks %q, want %q", output, got, want)
		}
	}
}
