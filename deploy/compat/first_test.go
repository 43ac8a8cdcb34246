package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"
)

// firstTree is a stopped tree of the first release with alerts at every stage of their way.
type firstTree struct {
	*tree
	province, county, county2, other, waiting *node
	city                                      [3]*node

	before   map[*node][]object // what each node listed when it was stopped
	position string             // of the province, behind its last alert
}

// Bursts of a firstTree.
const (
	inCounty = 5 // delivered; at the city only; at two of the city's nodes; in the county's ledger only; in its spool
	inTree   = 6 // and one of a county of which the province has never had an alert
)

func buildFirstTree(t *testing.T, first string) *firstTree {
	f := &firstTree{tree: newTree(t), before: map[*node][]object{}}
	f.province = f.top(first, "province", "440000")
	f.city[0] = f.province.child(first, "city1", "440100")
	f.city[1] = f.city[0].fellow(first, "city2", "n2")
	f.city[2] = f.city[0].fellow(first, "city3", "n3")
	f.write("county1/passphrase", "a phrase for tests only\n")
	f.county = f.city[0].child(first, "county1", "440106", "--set", "passphrase_file=passphrase")
	f.county2 = f.county.fellow(first, "county2", "n2")
	f.other = f.city[0].child(first, "other", "440111")

	stop(f.city[0].child(first, "revoked", "440112"))
	f.city[0].run("site", "revoke", "440112")
	f.waiting = f.node(first, "waiting")
	f.write("waiting.token", f.city[0].run("site", "invite", "440113"))
	asking := f.waiting.command(t.Context(), f.waiting.initArgs("--invite", "waiting.token")...)
	f.check(asking.Start())
	f.city[0].shows("pending", "site", "list")
	f.check(asking.Process.Kill())
	_ = asking.Wait() // it was killed

	f.province.run("policy", "issue", "ruleset", "base", f.write("base.rules", rules))
	f.province.run("policy", "issue", "blocklist", "deny", f.write("deny.txt", "192.0.2.200\n"))
	f.other.shows("base", "policy", "list")
	f.county.shows("192.0.2.200", "policy", "show", "blocklist", "deny")
	f.county.replay("--wait")
	f.province.holds(1)
	_, page := f.province.call("GET", "/v1/alerts", "")
	f.position = objects(page["alerts"])[burst-1]["position"].(string)

	halt := func(n *node, s syscall.Signal) {
		f.before[n] = n.alerts()
		n.signal(s)
	}
	halt(f.province, syscall.SIGTERM)
	f.county.replay("--wait")
	f.other.replay("--wait")
	f.city[2].holds(3)
	halt(f.city[2], syscall.SIGKILL)
	f.county.replay("--wait")
	f.city[0].holds(4)
	halt(f.city[0], syscall.SIGKILL)
	halt(f.city[1], syscall.SIGTERM)
	halt(f.other, syscall.SIGTERM)
	f.county.replay("--wait")
	halt(f.county2, syscall.SIGTERM)
	f.county.replay() // at once: a leader still takes it into its log, and spools it too when it stops
	f.until(func() string {
		if s := f.county.status(); s.Pipeline.Records < inCounty*burst {
			return fmt.Sprintf("the county has raised %d alerts", s.Pipeline.Records)
		}
		return ""
	})
	halt(f.county, syscall.SIGTERM)
	return f
}

func objects(v any) (list []object) {
	items, _ := v.([]any)
	for _, item := range items {
		list = append(list, item.(object))
	}
	return list
}

// keeps checks that a node lists every alert as it did before the upgrade.
func (f *firstTree) keeps(n *node) {
	f.Helper()
	now := map[any]object{}
	for _, a := range n.alerts() {
		now[a["id"]] = a
	}
	for _, a := range f.before[n] {
		for name, value := range a {
			if !reflect.DeepEqual(now[a["id"]][name], value) {
				f.Fatalf("%s: %s of alert %s was %v, is %v", n.name, name, a["id"], value, now[a["id"]][name])
			}
		}
	}
}

func TestTreeOfTheFirstReleaseIsUpgraded(t *testing.T) {
	first, current := program(t, "COMPAT_FIRST"), program(t, "COMPAT_CURRENT")
	f := buildFirstTree(t, first)

	for _, n := range []*node{f.city[2], f.county} { // alone, without a quorum
		upgrade(current, n)
		f.keeps(n)
	}
	// The city's first node, whose log may be the longest, comes last: the other two have gone on without it.
	upgrade(current, f.city[1], f.county2, f.other, f.province)
	f.province.holds(inTree)
	upgrade(current, f.city[0])
	f.county.holds(inCounty)
	for _, n := range []*node{f.province, f.city[0], f.city[1], f.city[2]} {
		n.holds(inTree)
		f.keeps(n)
	}
	for _, n := range append(f.city[:], f.county, f.county2) {
		if log, err := os.ReadFile(n.path() + ".log"); err != nil || bytes.Contains(log, []byte("RemoveServer")) {
			t.Errorf("%s took a vote away from a migrated node: %v", n.name, err)
		}
	}
	f.county.shows("192.0.2.200", "policy", "show", "blocklist", "deny")
	f.city[2].shows("revoked", "site", "show", "440112")

	_, page := f.province.call("GET", "/v1/alerts?q=marker&after="+f.position, "")
	if got := len(objects(page["alerts"])); got != (inTree-1)*burst {
		t.Errorf("%d alerts follow a position of the first release, want %d", got, (inTree-1)*burst)
	}

	f.city[0].run("site", "approve", "440113")
	f.waiting.program = current
	f.waiting.run("node", "init", "--data", "waiting", "--invite", "waiting.token")

	stop(f.other)
	f.other.run("node", "init", "--data", "other") // makes the recovery key
	f.other.start().run("node", "backup", "--to", here+"backup")

	upgrade(current, f.city[:]...) // a second start
	f.county.replay("--wait")
	f.province.run("policy", "issue", "blocklist", "later", f.write("later.txt", "192.0.2.77\n"))
	f.county2.shows("192.0.2.77", "policy", "show", "blocklist", "later")
	f.province.holds(inTree + 1)
	for _, n := range f.city {
		n.holds(inTree + 1)
		if !reflect.DeepEqual(n.alerts(), f.city[0].alerts()) {
			t.Errorf("%s and %s list different alerts", n.name, f.city[0].name)
		}
	}
	f.until(func() string {
		name := fmt.Sprint(time.Now().UnixNano(), ".export")
		f.province.run("ledger", "export", name, "--why", "a test", "--withhold", "who")
		if _, err := f.province.try("ledger", "verify", name); err != nil {
			return err.Error()
		}
		return ""
	})
}

func TestFirstNodeThatNeverReturnsCanBeRemoved(t *testing.T) {
	first, current := program(t, "COMPAT_FIRST"), program(t, "COMPAT_CURRENT")
	n1 := newTree(t).top(first, "n1", "440000")
	n2, n3 := n1.fellow(first, "n2", "n2"), n1.fellow(first, "n3", "n3")
	stop(n1, n2, n3)
	upgrade(current, n2, n3)
	n2.shows(`"quorum":true`, "node", "status", "--json")
	n2.run("node", "remove", "n1")
	n4 := n2.fellow(program(t, "COMPAT_SECOND"), "n4", "n4") // what the migration wrote is format 2
	if nodes := n4.status().Cluster.Nodes; len(nodes) != 3 {
		t.Errorf("the site has the nodes %v", nodes)
	}
}

// answers asks what a program written for the first release asks, with that release's command line.
func answers(n *node, first string) map[string]any {
	old := &node{tree: n.tree, name: n.name, program: first}
	got := map[string]any{}
	for _, search := range []string{
		"severity=1",
		"sid in (1000002, 7)",
		"src_ip=198.51.100.0/29 and not port=9999",
		"msg=severe*",
		"msg~ARK gid=1 rev>1",
		"class=alert detected>now-1h",
		"proto=udp or site!=4401*", "sensor=n1 count<=1",
	} {
		got["current command line: "+search] = len(n.alerts(search))
		got[search] = len(old.alerts(search))
		_, result := n.call("POST",
			"/v1/query", fmt.Sprintf(`{"expr":%q,"scope":"subtree","deadline_ns":20000000000}`, search))
		got["query "+search] = result["matched"]
		got["current query "+search] = strings.Count(n.run("query", search, "--scope", "subtree", "--deadline", "20s",
			"--json"), `"msg":`)
	}
	got["part of a word"] = len(old.alerts("MARK"))
	_, page := n.call("GET", "/v1/alerts?form=ids&q="+url.QueryEscape("ip=10.0.0.1"), "")
	places := map[string]bool{}
	for _, id := range objects(page["ids"]) {
		places[fmt.Sprint(id["origin"], id["epoch"], id["class"], id["seq"])] = true
		got["class "+id["class"].(string)] = true
	}
	got["places"] = len(places)
	_, balance := n.call("GET", "/v1/ledger/balance", "")
	for _, l := range objects(balance["lanes"]) {
		got[fmt.Sprint("lane ", l["origin"], l["class"])] = l["produced"]
	}
	for _, call := range [][3]string{
		{"GET", "/v1/nothing"},
		{"PUT", "/v1/status"},
		{"GET", "/v1/alerts?limit=0"},
		{"GET", "/v1/alerts?q=sid%3Dx"},
		{"GET", "/v1/alerts?colour=red"},
		{"GET", "/v1/policies/ruleset/none"},
		{"DELETE", "/v1/nodes/n9"},
		{"DELETE", "/v1/replays/none"},
		{"POST", "/v1/sites/440199/approve", "{}"},
		{"POST", "/v1/invites", `{"purpose":"site","site":"440199"}`},
		{"POST", "/v1/invites", `{"colour":"red"}`},
		{"POST", "/v1/query", "{}"},
		{"POST", "/v1/policies", `{"kind":"blocklist","name":"none","body":"","targets":null}`},
		{"POST", "/v1/policies", `{"kind":"ruleset","name":"broken","body":"YWxlcnQK","targets":["440106"]}`},
	} {
		code, answer := n.call(call[0], call[1], call[2])
		got[strings.Join(call[:], " ")] = fmt.Sprint(code, answer["code"], answer["message"] != nil)
	}
	n.until(func() string { // counts are told every few seconds
		var site struct {
			Children []struct{ Counts map[string]int }
		}
		n.check(json.Unmarshal([]byte(old.run("topology", "show", "--json")), &site))
		if counts := site.Children[0].Counts; !reflect.DeepEqual(counts, map[string]int{"alert": burst}) {
			return fmt.Sprint("the county's counts are ", counts)
		}
		return ""
	})
	return got
}

func TestRoutesAndSearchesOfTheFirstRelease(t *testing.T) {
	first := program(t, "COMPAT_FIRST")
	ask := func(program string) map[string]any {
		city := newTree(t).top(program, "city", "440100")
		county := city.child(program, "county", "440106")
		defer stop(city, county)
		city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules))
		county.replay("--wait")
		city.holds(1)
		return answers(city, first)
	}
	was, is := ask(first), ask(program(t, "COMPAT_CURRENT"))
	for question := range is {
		if was[question] == nil {
			t.Errorf("%s: was not there", question)
		}
	}
	for question, want := range was {
		if is[question] != want {
			t.Errorf("%s: was %v, is %v", question, want, is[question])
		}
	}
}

func TestSitesOfTheFirstReleaseAreToldToUpgrade(t *testing.T) {
	first, current := program(t, "COMPAT_FIRST"), program(t, "COMPAT_CURRENT")
	city := newTree(t).top(first, "city", "440100")
	county := city.child(first, "county", "440106")
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules))
	refused := func(n *node) {
		t.Helper()
		_, err := n.try(n.initArgs("--invite", n.name+".token")...)
		for _, want := range []string{"7c67176 (format 1)", "(format 2)", "too old"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Fatalf("the enrolment of %s does not fail with %q: %v", n.name, want, err)
			}
		}
	}
	young, old := city.node(current, "young"), city.node(first, "old")
	city.write("young.token", city.run("site", "invite", "440111", "--approve"))
	city.write("old.token", city.run("site", "invite", "440112", "--approve"))
	refused(young)

	upgrade(current, city)
	refused(old)
	county.replay("--wait")
	city.shows("too old", "topology", "show")
	old.program = current
	for _, n := range []*node{young, old} { // the same command goes on after the upgrade
		n.run("node", "init", "--data", n.name, "--invite", n.name+".token")
	}
	upgrade(current, county)
	city.holds(1)
	city.until(func() string {
		if out := city.run("topology", "show"); strings.Contains(out, "too old") {
			return out
		}
		return ""
	})
}
