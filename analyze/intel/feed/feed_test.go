package feed

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"fengsui/analyze/document"
	"fengsui/analyze/intel"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/testenv"
)

// shared finds samples in the test data.
func shared(t *testing.T, glob string) []string {
	t.Helper()
	dir := testenv.Data(t, "intel")
	names, _ := filepath.Glob(filepath.Join(dir, glob))
	if names == nil {
		t.Fatalf("no %s in %s", glob, dir)
	}
	return names
}

func content(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

var update = flag.Bool("update", false, "write the golden files anew")

func golden(t *testing.T, name, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(content(t, name)) {
		t.Errorf("%s differs; look at it with -update and git diff. Got:\n%s", name, got)
	}
}

func variants(t testing.TB) []txtar.File {
	return txtar.Parse(content(t, "testdata/variants.txtar")).Files
}

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func mustRead(t *testing.T, data []byte) (*threat.Collection, Reading) {
	t.Helper()
	c := threat.NewCollection(now)
	reading, err := Read(bytes.NewReader(data), c)
	if err != nil {
		t.Fatalf("%.100s: %v", data, err)
	}
	return c, reading
}

func mustWrite(t *testing.T, format string, c *threat.Collection) ([]byte, []document.Loss) {
	t.Helper()
	data, losses, err := Write(format, c, &guard.Guard{})
	if err != nil {
		t.Fatal(err)
	}
	return data, losses
}

// sought is what sensors would look for.
func sought(t *testing.T, c *threat.Collection) []string {
	t.Helper()
	list, _ := mustWrite(t, List, c)
	if _, problems := intel.Parse("", string(list)); problems != nil {
		t.Fatal(problems)
	}
	var values []string
	for line := range strings.Lines(string(list)) {
		values = append(values, strings.Fields(line)[1])
	}
	return slices.Sorted(slices.Values(values))
}

// roundTrip goes through GB/T 36643 and STIX, which must lose nothing, then through MISP, which must keep every object,
// and through CSV. Sensors must be told the same after each. It returns what the first three lost.
func roundTrip(t *testing.T, c *threat.Collection) (report string) {
	t.Helper()
	want := sought(t, c)
	for _, format := range []string{GBTLegacy, GBT, STIX, MISP, CSV} {
		data, losses := mustWrite(t, format, c)
		back, reading := mustRead(t, data)
		readAs := strings.TrimSuffix(format, "-legacy")
		if got := sought(t, back); reading.Format != readAs || !slices.Equal(got, want) {
			t.Errorf("%s, read as %s: sensors get %v, want %v", format, reading.Format, got, want)
		}
		for _, o := range c.Objects {
			if other := back.Get(o.ID()); format == MISP && other == nil ||
				(readAs == GBT || format == STIX) && !reflect.DeepEqual(o, other) {
				t.Fatalf("%s: %v came back as %v", format, o, other)
			}
		}
		if readAs == GBT {
			validate(t, format, data)
			if len(reading.Losses) > 0 {
				t.Errorf("reading %s lost %v, want nothing", format, reading.Losses)
			}
		}
		if format != CSV && format != GBTLegacy {
			report += cmp.Or(lossLines("to "+format, losses), "  to "+format+": nothing lost\n")
		}
		c = back
	}
	return report
}

func validate(t *testing.T, format string, data []byte) {
	t.Helper()
	schema := "../gbt/schema" + strings.TrimPrefix(format, GBT) + ".json"
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err = errors.Join(err, jsonschema.NewCompiler().MustCompile(schema).Validate(value)); err != nil {
		t.Error(err)
	}
}

func lossLines(step string, losses []document.Loss) (lines string) {
	for _, l := range losses {
		lines += fmt.Sprintf("  %s: %d %s: %s\n", step, l.Count, l.What, l.Why)
	}
	return lines
}

// aside is what lies among the samples and is none. Package guard reads the warning lists.
var aside = regexp.MustCompile(`README|LICENSE|misp-warninglists/`)

func TestEverySampleMakesTheRoundTrip(t *testing.T) {
	var report strings.Builder
	for _, name := range slices.Concat(shared(t, "stix21/*.json"), shared(t, "misp/*.json")) {
		data := content(t, name)
		c, reading := mustRead(t, data)
		fmt.Fprintf(&report, "%s: %s, %d objects, %d values\n", filepath.Base(name), reading.Format, reading.Objects,
			len(sought(t, c)))
		report.WriteString(lossLines("read", reading.Losses) + roundTrip(t, c))
		again, _ := mustWrite(t, reading.Format, c)
		if got, want := essence(t, again), essence(t, data); len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: written in its own format it has %d objects or attributes, which are not its %d", name,
				len(got), len(want))
		}
	}
	// a sample in a new folder or format must not go unnoticed
	for _, name := range slices.Concat(shared(t, "*"), shared(t, "*/*")) {
		info, err := os.Stat(name)
		if base := filepath.Base(name); err == nil && !info.IsDir() && !aside.MatchString(name) &&
			!strings.Contains("\n"+report.String(), "\n"+base+": ") {
			t.Errorf("%s has made no round trip", name)
		}
	}
	t.Log("\n" + report.String())
	golden(t, "testdata/samples.golden", report.String())
}

// essence is the objects of a bundle or the attributes of an event, found without any of our readers.
func essence(t *testing.T, data []byte) map[string]bool {
	t.Helper()
	type part struct {
		Objects                     []map[string]any
		Event                       *part
		Response, Object, Attribute []part
		Name, UUID, Type, Value     string
		Category, Comment, Data     string
		Detect                      bool `json:"to_ids"`
	}
	var top part
	if err := json.Unmarshal(data, &top); err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	for _, o := range top.Objects {
		found[fmt.Sprint(o)] = true
	}
	for _, e := range append(top.Response, *cmp.Or(top.Event, &top)) {
		for _, holder := range append(e.Object, e) {
			for _, a := range holder.Attribute {
				if a.Value, a.Comment = strings.TrimSpace(a.Value),
					strings.TrimSpace(a.Comment); !strings.HasPrefix(holder.Name, "stix-") {
					found[fmt.Sprint(holder.UUID, a)] = true
				}
			}
		}
	}
	return found
}

func TestVariantsAndBadInput(t *testing.T) {
	var report strings.Builder
	for _, f := range variants(t) {
		c, reading := mustRead(t, f.Data)
		list, left := mustWrite(t, List, c)
		fmt.Fprintf(&report, "== %s: %s, %d objects\n%s", f.Name, reading.Format, reading.Objects, list)
		report.WriteString(lossLines("read", reading.Losses) + lossLines("to list", left) + roundTrip(t, c))
	}
	golden(t, "testdata/variants.golden", report.String())
	for _, text := range []string{
		`{"a":1}`,
		"<html/>",
		"Dear colleague,\nhere is the list.",
		"victim,unit\n45.9.1.2,tax",
		"1,popular.top\n2,known.top",
	} {
		if _, err := Read(strings.NewReader(text), threat.NewCollection(now)); !errors.Is(err, ErrUnknown) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestCertificatesAreNoFilesAndLeaveRoomForOtherPatterns(t *testing.T) {
	list := []byte("# Listingdate,SHA1,Listingreason\n")
	for i := range 203 {
		list = fmt.Appendf(list, "2020-12-01,%040x,C2\n", i)
	}
	c, reading := mustRead(t, list)
	if len(c.Objects) != 200 || len(reading.Losses) != 1 || reading.Losses[0].Count != 3 {
		t.Fatal(reading)
	}
	text := c.Objects[0].Text("pattern")
	if _, err := intel.CompilePattern(text); err != nil || !strings.HasPrefix(text, "[x509-certificate:") {
		t.Error(text, err)
	}
}

func TestSpreadsheetsRunNothing(t *testing.T) {
	c, _ := mustRead(t, []byte("domain a.example name==1+1"))
	if data, losses := mustWrite(t, CSV, c); !bytes.Contains(data, []byte(",'=1+1,")) || len(losses) > 0 {
		t.Errorf("%s lost %v", data, losses)
	}
}

func TestAFeedIsReadAroundABrokenEvent(t *testing.T) {
	const broken = "00000000-0000-4000-8000-000000000001"
	c, _ := mustRead(t, []byte(`[{"info":"a","Attribute":[{"type":"domain","value":"a.example","to_ids":true}]},{"info":"b","uuid":"`+broken+`"}]`))
	files, _, err := WriteFolder(c)
	if err != nil || len(files) != 3 {
		t.Fatal(len(files), err)
	}
	files[broken+".json"] = []byte("{")
	folder, back := fstest.MapFS{}, threat.NewCollection(now)
	for name, data := range files {
		folder[name] = &fstest.MapFile{Data: data}
	}
	reading, err := ReadFolder(folder, back)
	if err != nil || !slices.Equal(sought(t, back), []string{"a.example"}) ||
		!strings.Contains(fmt.Sprint(reading.Losses), broken) {
		t.Errorf("%v, %v", reading, err)
	}
}

func TestRealWarningLists(t *testing.T) {
	var g guard.Guard
	for _, name := range shared(t, "misp-warninglists/*.json") {
		if err := g.Read(name, bytes.NewReader(content(t, name))); err != nil {
			t.Fatal(name, err)
		}
	}
	c, _ := mustRead(t, []byte("8.8.8.8\nwww.baidu.com\n103.9.10.7\nexample.com\nhugesoft.org"))
	if list, _, err := Write(List, c, &g); err != nil || string(list) != "domain hugesoft.org\n" {
		t.Errorf("%s, %v", list, err)
	}
}

func FuzzConvert(f *testing.F) {
	for _, v := range variants(f) {
		f.Add(v.Data)
	}
	f.Add([]byte(notice))
	f.Add([]byte(domainRecord))
	f.Add([]byte(eightComponents))
	f.Fuzz(func(t *testing.T, data []byte) {
		c := threat.NewCollection(now)
		if _, err := Read(bytes.NewReader(data), c); err != nil {
			return
		}
		sought(t, c)
		for _, format := range []string{STIX, MISP, GBT, GBTLegacy, CSV} {
			if _, _, err := Write(format, c, nil); err != nil && !errors.Is(err, document.ErrTooLarge) {
				t.Error(err)
			}
		}
	})
}
