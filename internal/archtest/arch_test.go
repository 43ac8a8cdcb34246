package archtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"fengsui/internal/testenv"
)

// room says what one part of the tree may import from the project.
type room struct {
	path string   // the folder, without the module name
	may  []string // folders it may import, each with everything below it
	why  string
}

// rooms are matched by longest path first; a package may always import below its own room, and the leaves.
var rooms = []room{
	{"federation/task", nil, "every room has goroutines that somebody waits for"},
	{"internal/testenv", nil, "tests of every level say with it what they need of the machine"},
	{"internal/intrusiontest", []string{"capture/packet", "capture/packettest"}, "tests of a node and of the check replay its intrusions"},
	{"internal/guest", []string{"internal/testenv"}, "tests of the agent and of setup boot a virtual machine with it"},
	{"internal/limitedsitestest", nil, "a simulated tree and one of processes run its commands"},
	{"internal/evtxtest", nil, "tests of every level write Windows event logs with it"},
	{"internal/tampertest", nil, "tests of every level edit signed data with it"},
	{"internal/spellingtest", nil, "tests of every level try its spellings of times, durations, sizes and networks"},
	{"internal/chinatime", nil, "every level reads and writes times in China's zone"},
	{"internal/bilingual", nil, "every level has texts in Chinese and English"},
	{"internal/examined", nil, "the readers of files and of machines earn their verdicts in one way"},
	{"internal/specimentest", nil, "tests of every level build harmless samples with it"},
	{"internal/lazyregexp", nil, "every level has regular expressions"},
	{"internal/strutil", nil, "every level searches text"},
	{"internal/charset", nil, "every level decodes text"},
	{"internal/timeutil", nil, "every level compares and stores times"},
	{"internal/ctxsync", nil, "every level has locks that are held during long work"},
	{"internal/descriptors", nil, "every level has listeners and files, which share the limit of the process"},
	{"internal/netrange", nil, "every level handles networks"},
	{"internal/ability", []string{"deploy/release"}, "whoever talks to a peer asks it what that peer can do"},
	{"internal/archtest", nil, "it reads the source as text"},
	{"internal/doctest", nil, "it reads the manual as text"},
	{
		"internal/cmd",
		[]string{"internal/testenv", "node", "capture/logs/transports"},
		"the tools of the Makefile look at the program, and are no part of it",
	},
	{"gmcrypto", nil, "gmcrypto is the leaf: every room may use it, so it may use none"},
	{
		"federation/ledger",
		nil,
		"the words in which the site's state is read and changed: tables of every level need them, so they need nobody",
	},
	{
		"federation/topology",
		[]string{"gmcrypto"},
		"who stands below whom: every interface between sites asks it, so it knows none of them",
	},
	{"federation", []string{"gmcrypto"}, "federation moves bytes and never decodes an alert"},
	{
		"capture",
		[]string{"federation/task", "internal/testenv"},
		"capture knows packets and logs, not who asked for them",
	},
	{
		"analyze/signature",
		[]string{"analyze/alert", "analyze/engine", "capture"},
		"signatures read packets, flows and transactions, and nothing above",
	},
	{
		"analyze/intel",
		[]string{"analyze/alert", "analyze/document", "analyze/engine", "capture", "gmcrypto"},
		"indicators match what capture saw",
	},
	{"analyze/yara", []string{"analyze/alert", "analyze/engine", "capture"}, "YARA reads the files capture saw"},
	{"analyze", []string{"capture", "gmcrypto"}, "analyze judges events: no network, no Raft"},
	{
		"cascade",
		[]string{"gmcrypto", "federation/ledger", "federation/topology", "federation/task", "internal/ability"},
		"an internal rename must not change the wire, and a relay must pass what it cannot read",
	},
	{
		"deploy/benchnode",
		[]string{"deploy", "federation/task", "capture/packet", "capture/packettest", "internal/intrusiontest"},
		"it measures the built program from outside, with generated traffic",
	},
	{
		"deploy",
		[]string{"gmcrypto", "federation/durable", "federation/task"},
		"deploy gets plain parameters; it must work when the program does not start",
	},
	{
		"node",
		[]string{
			"gmcrypto", "federation", "capture", "analyze", "cascade", "deploy",
			"internal/testenv", "internal/intrusiontest", "internal/ability",
		},
		"node is the composition",
	},
	{"", []string{"node/cli"}, "main is a door: it calls the CLI and exits"},
}

// leaves import nothing of the project, and every package may use them.
var leaves = []string{
	"internal/bilingual", "internal/charset", "internal/chinatime", "internal/ctxsync", "internal/lazyregexp", "internal/netrange",
	"internal/descriptors", "internal/examined", "internal/strutil", "internal/timeutil",
}

// fences say where a library may be imported; everywhere else it would leak into the design.
var fences = []struct {
	library string
	only    []string
	why     string
}{
	{
		"github.com/emmansun/gmsm",
		[]string{"gmcrypto"},
		"one room owns the SM primitives, so a crypto card can replace them",
	},
	{"github.com/tjfoc/gmsm", []string{"gmcrypto/crosscheck"}, "one package compares the two implementations"},
	{"github.com/quic-go/quic-go", []string{"federation/link"}, "the carrier can change without anyone noticing"},
	{
		"github.com/hashicorp/raft",
		[]string{"federation/cluster", "federation/fsm", "federation/link"},
		"consensus is an implementation detail of cluster (link only adapts a stream layer)",
	},
	{"github.com/hashicorp/raft-wal", []string{"federation/cluster"}, "the log store belongs to the group it serves"},
	{
		"github.com/hashicorp/memberlist",
		[]string{"federation/gossip", "federation/link"},
		"liveness has one owner (link only adapts a transport)",
	},
	{
		"github.com/gopacket/gopacket",
		[]string{"capture/source", "node/siem/forensics/transcript", "node/feature/assets/portscan"},
		"it shows stored packets and builds probes; the sensor's hot path has its own decoder",
	},
	{"github.com/hillu/go-yara", []string{"analyze/yara"}, "cgo stays behind one build tag in one package"},
	{"github.com/cilium/ebpf", []string{"node/feature/agent/activity"}, "one place loads programs into a kernel"},
	{"github.com/alexbrainman/odbc", []string{"capture/logs/sqltable/unixodbc"}, "cgo stays behind one build tag in one package"},
	{"github.com/google/nftables", []string{"node/siem/enforce"}, "only one place may touch a firewall"},
	{
		"github.com/goccy/go-yaml",
		[]string{
			"node/config", "node/feature/website", "analyze/webpage", "node/feature/agent/baseline",
			"node/soc/plan", "node/feature/response/driver", "capture/event/generate", "capture/normalize",
			"capture/yamltext", "analyze/dataclass", "analyze/sigma", "node/siem/hunting",
			"analyze/specimen", "analyze/scenario", "analyze/builtin", "node/infra/limits/limitsdata",
		},
		"YAML is read where settings, limits, plans, hunts, field names, mapping packs, Sigma rules and scenarios come in",
	},
	{
		"github.com/danielgtaylor/huma/v2",
		[]string{"node/api", modules},
		"one description of the API, and everything that is made from it",
	},
	{
		"github.com/prometheus/client_golang",
		[]string{"node/infra/telemetry"},
		"parts expose plain counters; one place publishes them",
	},
	{
		"google.golang.org/protobuf",
		[]string{"cascade", "node/siem/alertcodec", "capture/logs/push"},
		"protobuf is the wire between sites, and of some who push logs",
	},
	{
		"net/http",
		[]string{
			modules,
			"node/storage/eventstore/logsql/quietinit",
			"node/infra/egress",
			"node/infra/cloudsign",
			"node/api",
			"node/console",
			"node/infra/telemetry",
			"node/infra/httpstop", // only stops the three servers above
			"capture/logs/push",
			"capture/logs/wef",
			"node/storage/victorialogs",
			"node/siem/forward",
			"node/feature/website",
			"node/feature/threatintel/client",
			"node/feature/threatintel/taxii",
			"node/soc/notify/gateway",
			"node/auth/user/idp",
			"node/feature/upstream",
			"node/feature/cloud",
			"node/feature/response/driver",
			"node/feature/honeypot/emulator",
			"node/cli/demo",
		},
		"one API behind two doors, one metrics page, one input for logs, the event store's socket, " +
			"webhooks, watched websites, feeds of intelligence and TAXII, gateways to people, an identity " +
			"provider, a platform above, clouds, devices that act, a decoy, the demo's web server; " +
			"nothing else listens or calls out",
	},
	{
		"github.com/xuri/excelize",
		[]string{"analyze/document/table/tabletest"},
		"it only writes workbooks for tests, because it reads a hostile one without limits",
	},
	{
		"github.com/pdfcpu/pdfcpu",
		[]string{"analyze/document/pdf"},
		"one place reads PDF, in a process that may be killed",
	},
	{
		"github.com/parquet-go/parquet-go",
		[]string{"node/infra/eventexport"},
		"one place writes files for other programs",
	},
	{
		"www.velocidex.com/golang/oleparse",
		[]string{"analyze/specimen/dissect", "internal/specimentest"},
		"it can be made to loop: it runs in a confined child",
	},
	{
		"www.velocidex.com/golang/regparser",
		[]string{"node/feature/machinecheck/collect/winregistry"},
		"it can be made to loop: one place bounds its reads",
	},
	{"github.com/chromedp", []string{"node/feature/website/browser"}, "one place drives a browser, and confines it"},
	{"github.com/go-webauthn", []string{"node/auth/user/passkey"}, "one place reads what devices sign"},
	{
		"github.com/cloudsoda/go-smb2",
		[]string{"node/feature/datasec/fileshare", "capture/logs/smb"},
		"shares are opened to classify their files, and to read logs",
	},
	{"github.com/go-ldap", []string{"node/auth/user/idp"}, "one place asks others who a person is"},
	{"github.com/coreos/go-oidc", []string{"node/auth/user/idp"}, "one place asks others who a person is"},
	{
		"github.com/VictoriaMetrics",
		[]string{"node/storage/victorialogs/child", "node/storage/eventstore/logsql"},
		"the store's engine runs in a process of its own; only its language is read elsewhere",
	},
}

// longFiles names each file over the limit and why it is still one idea.
var longFiles = map[string]string{}

// longFunctions names each function over the limit and why cutting it would hide it.
var longFunctions = map[string]string{
	"capture/packettest/disguise/tunnel.go:wrappings": "a list of tunnels, each in a line or two",
}

// manyFiles names each package with more files than the limit and why it is still one idea.
var manyFiles = map[string]string{
	"analyze/signature/field": "one table a protocol, each in a file of its own",
}

const (
	module        = "fengsui"
	fileLinesMax  = 800
	funcLinesMax  = 150
	pkgGoFilesMax = 40
)

// pkg is what go list tells of one package.
type pkg struct {
	ImportPath string
	Dir        string
	Imports    []string
	GoFiles    []string
}

// folder is the package's path inside the repository; the root is "".
func (p pkg) folder() string {
	return strings.TrimPrefix(strings.TrimPrefix(p.ImportPath, module), "/")
}

// modules, in a fence, stands for node itself and every <name>mod package: they declare routes.
const modules = "*mod"

func (p pkg) isIn(dir string) bool {
	if dir == modules {
		return p.folder() == "node" || strings.HasSuffix(p.folder(), "mod")
	}
	return within(p.folder(), dir)
}

var listOnce = sync.OnceValues(func() ([]pkg, error) {
	cmd := exec.Command("go", "list", "-json=ImportPath,Dir,Imports,GoFiles", "./...")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w: %s", err, stderr.String())
	}
	var all []pkg
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
		var p pkg
		if err := dec.Decode(&p); err != nil {
			return nil, fmt.Errorf("reading go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
})

func packages(t *testing.T) []pkg {
	t.Helper()
	all, err := listOnce()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// within reports whether folder is dir or lies below it.
func within(folder, dir string) bool {
	return folder == dir || strings.HasPrefix(folder, dir+"/")
}

func TestImportsPointDownward(t *testing.T) {
	testenv.EnterRepository(t)
	for _, p := range packages(t) {
		var r *room
		for i := range rooms {
			if rooms[i].path == "" && p.folder() == "" || rooms[i].path != "" && within(p.folder(), rooms[i].path) {
				r = &rooms[i]
				break
			}
		}
		if r == nil {
			t.Errorf("%s stands in no room: give it one in arch_test.go, with its reason", p.ImportPath)
			continue
		}
		for _, imp := range p.Imports {
			target, ours := strings.CutPrefix(imp, module+"/")
			if !ours || slices.Contains(leaves, target) || r.path != "" && within(target, r.path) {
				continue
			}
			if !slices.ContainsFunc(r.may, func(dir string) bool { return within(target, dir) }) {
				t.Errorf("%s imports %s: %s", p.folder(), target, r.why)
			}
		}
	}
}

func TestRoomsAreDistinct(t *testing.T) {
	testenv.EnterRepository(t)
	// Finer rules than the room's own, one line each.
	never := []struct{ from, to, why string }{
		{"cascade/upload", "cascade/issue", "the four interfaces never import each other"},
		{"cascade/upload", "cascade/query", "the four interfaces never import each other"},
		{"cascade/upload", "cascade/register", "the four interfaces never import each other"},
		{"cascade/issue", "cascade/upload", "the four interfaces never import each other"},
		{"cascade/issue", "cascade/query", "the four interfaces never import each other"},
		{"cascade/issue", "cascade/register", "the four interfaces never import each other"},
		{"cascade/query", "cascade/upload", "the four interfaces never import each other"},
		{"cascade/query", "cascade/issue", "the four interfaces never import each other"},
		{"cascade/query", "cascade/register", "the four interfaces never import each other"},
		{"cascade/register", "cascade/upload", "the four interfaces never import each other"},
		{"cascade/register", "cascade/issue", "the four interfaces never import each other"},
		{"cascade/register", "cascade/query", "the four interfaces never import each other"},
		{"federation/uplink", "federation/cluster", "moving bytes does not depend on consensus"},
		{"federation/uplink", "federation/fsm", "moving bytes does not depend on consensus"},
		{"federation/fsm", "federation/cluster", "the state machine does not know who drives it"},
		{"federation/link", "federation/gossip", "the link is below what runs over it"},
		{"federation/link", "federation/cluster", "the link is below what runs over it"},
		{"analyze/engine", "analyze/signature", "the engine is handed its detectors"},
		{"analyze/engine", "analyze/intel", "the engine is handed its detectors"},
	}
	for _, p := range packages(t) {
		for _, n := range never {
			if !within(p.folder(), n.from) {
				continue
			}
			for _, imp := range p.Imports {
				if target, ours := strings.CutPrefix(imp, module+"/"); ours && within(target, n.to) {
					t.Errorf("%s imports %s: %s", p.folder(), target, n.why)
				}
			}
		}
	}
}

func TestLibrariesStayBehindTheirFence(t *testing.T) {
	testenv.EnterRepository(t)
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			for _, f := range fences {
				if imp != f.library && !strings.HasPrefix(imp, f.library+"/") {
					continue
				}
				if !slices.ContainsFunc(f.only, p.isIn) {
					t.Errorf("%s imports %s: %s", p.folder(), imp, f.why)
				}
			}
		}
		for _, file := range p.GoFiles {
			checkBoltFence(t, p, file)
		}
	}
}

// checkBoltFence allows bbolt to the state machine and to the table and view files of a domain.
func checkBoltFence(t *testing.T, p pkg, file string) {
	if within(p.folder(), "federation/fsm") || within(p.folder(), "federation/cluster") ||
		within(p.folder(), "federation/ledger") || p.folder() == "federation/boltfile" {
		return
	}
	if p.folder() == "node/storage/lwwstore" { // a file of its own, which is no part of the replicated state
		return
	}
	base := strings.TrimSuffix(file, ".go")
	if base == "table" || base == "view" || strings.HasPrefix(base, "table_") || strings.HasPrefix(base, "view_") {
		return
	}
	f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, file), nil, parser.ImportsOnly)
	if err != nil {
		t.Error(err)
		return
	}
	for _, imp := range f.Imports {
		if imp.Path.Value == `"go.etcd.io/bbolt"` {
			t.Errorf("%s/%s imports bbolt: replicated state is read and written in table.go and view.go, so that one can see all of it",
				p.folder(), file)
		}
	}
}

// source is one parsed Go file of the repository.
type source struct {
	path  string // from the root
	lines int
	fset  *token.FileSet
	file  *ast.File
	test  bool
	made  bool // by a generator
}

var sourcesOnce = sync.OnceValues(func() ([]source, error) {
	var all []source
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if base := d.Name(); name != "." &&
				(strings.HasPrefix(base, ".") || base == "testdata" || base == "bin" || base == "node_modules") {
				return filepath.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, name, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		all = append(all, source{
			path: filepath.ToSlash(name), lines: fset.File(f.Pos()).LineCount(), fset: fset, file: f,
			test: strings.HasSuffix(name, "_test.go"), made: ast.IsGenerated(f),
		})
		return nil
	})
	return all, err
})

func sources(t *testing.T) []source {
	t.Helper()
	all, err := sourcesOnce()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestEveryPackageSaysWhatItIs(t *testing.T) {
	testenv.EnterRepository(t)
	docs := map[string]int{}
	names := map[string]string{}
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		dir := path.Dir(s.path)
		names[dir] = s.file.Name.Name
		if s.file.Doc == nil {
			continue
		}
		want := "Package " + s.file.Name.Name + " "
		if s.file.Name.Name == "main" {
			want = "Command "
		}
		if strings.HasPrefix(s.file.Doc.Text(), want) {
			docs[dir]++
		}
	}
	for dir, name := range names {
		if docs[dir] != 1 {
			t.Errorf("%s: package %s has %d package comments, want 1: say what it owns and what it leaves to others",
				dir, name, docs[dir])
		}
	}
}

func TestFilesAndFunctionsFitASitting(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.made {
			continue
		}
		if _, excused := longFiles[s.path]; s.lines > fileLinesMax && !excused {
			t.Errorf("%s has %d lines, over %d: find its second idea, or give a reason in longFiles", s.path, s.lines,
				fileLinesMax)
		}
		if s.test {
			continue
		}
		for _, d := range s.file.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Body == nil {
				continue
			}
			n := s.fset.Position(fn.End()).Line - s.fset.Position(fn.Pos()).Line + 1
			name := s.path + ":" + fn.Name.Name
			if _, excused := longFunctions[name]; n > funcLinesMax && !excused {
				t.Errorf("%s has %d lines, over %d", name, n, funcLinesMax)
			}
		}
	}
	for name := range longFiles {
		if !slices.ContainsFunc(sources(t), func(s source) bool { return s.path == name && s.lines > fileLinesMax }) {
			t.Errorf("longFiles excuses %s, which needs no excuse any more", name)
		}
	}
}

func TestNamesMeanSomething(t *testing.T) {
	testenv.EnterRepository(t)
	empty := []string{"util", "utils", "common", "helper", "helpers", "types", "models", "misc", "base"}
	count := map[string]int{}
	for _, s := range sources(t) {
		if slices.Contains(empty, s.file.Name.Name) ||
			slices.Contains(empty, strings.TrimSuffix(path.Base(s.path), ".go")) {
			t.Errorf("%s: name it after what it owns", s.path)
		}
		if !s.test && !s.made {
			count[path.Dir(s.path)]++
		}
	}
	for dir, n := range count {
		if n > pkgGoFilesMax && manyFiles[dir] == "" {
			t.Errorf("%s holds %d files, over %d: one package, one idea", dir, n, pkgGoFilesMax)
		}
	}
}

// ban is one call that must not occur in some files.
type ban struct {
	call  string // package.Function, or package.* for all of it
	where func(s source) bool
	why   string
}

func deterministic(s source) bool {
	return !s.test && !within(s.path, "federation/fsm/fsmtest") &&
		(within(path.Dir(s.path), "federation/fsm") && path.Base(s.path) != "restore.go" &&
			path.Base(s.path) != "open.go" ||
			stateTable(s))
}

var bans = []ban{
	{
		"time.Now",
		deterministic,
		"apply must give the same result on every replica and on replay: time comes stamped by the proposer",
	},
	{
		"rand.*",
		deterministic,
		"apply must give the same result on every replica: randomness comes stamped by the proposer",
	},
	{
		"time.Sleep",
		func(s source) bool { return s.test },
		"a sleeping test is slow when it passes and flaky when it fails: wait for what should happen",
	},
	{
		"os.Exit",
		func(s source) bool { return !s.test && s.file.Name.Name != "main" },
		"only the door exits, so that everything else can clean up",
	},
	{
		"log.*",
		func(s source) bool { return !s.test && s.file.Name.Name != "quietinit" },
		"logging goes through the *slog.Logger a part was given, which redacts",
	},
	{"os.WriteFile", func(s source) bool {
		return !s.test && (within(s.path, "federation") || within(s.path, "gmcrypto")) &&
			!within(s.path, "federation/durable")
	}, "state is written atomically (federation/durable), or a crash leaves half a file"},
	{"http.DefaultClient", func(source) bool { return true }, "a client without a timeout waits for ever"},
}

func TestBannedCalls(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.made {
			continue
		}
		std := standardNames(s.file)
		ast.Inspect(s.file, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			x, ok := sel.X.(*ast.Ident)
			if !ok || x.Obj != nil || !std[x.Name] {
				return true
			}
			for _, b := range bans {
				name, fn, _ := strings.Cut(b.call, ".")
				if x.Name == name && (fn == "*" || fn == sel.Sel.Name) && b.where(s) {
					t.Errorf("%s: %s.%s: %s", s.fset.Position(sel.Pos()), x.Name, sel.Sel.Name, b.why)
				}
			}
			return true
		})
		for _, d := range s.file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" {
				t.Errorf("%s: init(): what runs before main cannot be read from main", s.fset.Position(fn.Pos()))
			}
		}
	}
}

// ownHTTPClients are the files outside node/infra/egress that may build an HTTP client, and whom it calls.
var ownHTTPClients = map[string]string{
	"node/api/client.go":                        "the node's local socket",
	"node/api/remote.go":                        "a node's own API, from the command line",
	"node/storage/victorialogs/client.go":       "the event store",
	"node/storage/victorialogs/cluster/pool.go": "the site's storage nodes",
	"node/storage/victorialogs/days.go":         "the event store's socket",
}

func TestOutboundHTTPGoesThroughEgress(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.test || within(s.path, "node/infra/egress") || ownHTTPClients[s.path] != "" ||
			!standardNames(s.file)["http"] {
			continue
		}
		pointers := map[ast.Expr]bool{} // *http.Client names a client; any other mention makes one
		ast.Inspect(s.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.StarExpr:
				pointers[n.X] = true
			case *ast.SelectorExpr:
				unguarded := []string{"Client", "Transport", "DefaultTransport", "Get", "Head", "Post", "PostForm"}
				if x, ok := n.X.(*ast.Ident); ok && x.Name == "http" && !pointers[n] &&
					slices.Contains(unguarded, n.Sel.Name) {
					t.Errorf("%s: http.%s bypasses the address guard: use egress.NewClient", s.fset.Position(n.Pos()),
						n.Sel.Name)
				}
			}
			return true
		})
	}
}

// standardNames are the names under which a file imports standard packages that a ban may name.
func standardNames(f *ast.File) map[string]bool {
	names := map[string]bool{}
	for _, imp := range f.Imports {
		p := strings.Trim(imp.Path.Value, `"`)
		if strings.Contains(strings.Split(p, "/")[0], ".") {
			continue
		}
		if imp.Name != nil {
			names[imp.Name.Name] = true
		} else {
			names[strings.TrimSuffix(path.Base(p), "/v2")] = true
		}
	}
	if names["v2"] { // math/rand/v2
		names["rand"] = true
	}
	return names
}
