package compat

import (
	"encoding/json"
	"net"
	"path/filepath"
	"strings"
	"testing"
)

// bundleSet holds the programs of the releases that can run bundles, and a signed bundle of each.
type bundleSet struct {
	third, fourth, fifth, sixth, current     string
	secondBundle, thirdBundle, currentBundle string
	currentVersion                           string
	trustKey                                 string // the setting that lets a node run the bundles
}

func makeBundles(t *testing.T) bundleSet {
	set := bundleSet{
		third:   program(t, "COMPAT_THIRD"),
		fourth:  program(t, "COMPAT_FOURTH"),
		fifth:   program(t, "COMPAT_FIFTH"),
		sixth:   program(t, "COMPAT_SIXTH"),
		current: program(t, "COMPAT_CURRENT"),
	}
	signer := newTree(t).node(set.current, "signer")
	set.currentVersion = strings.Fields(signer.run("version"))[1]
	set.trustKey = "upgrade.keys=" + strings.TrimSpace(signer.run("bundle", "key", "release.key"))
	pack := func(program, version string) string {
		signer.run("bundle", "make", "--key", "release.key", "--program", program, "--version", version,
			"--out", version)
		return filepath.Join(signer.dir, version)
	}
	set.secondBundle = pack(program(t, "COMPAT_SECOND"), "e345e9c0")
	set.thirdBundle = pack(set.third, "251b8763")
	set.currentBundle = pack(set.current, set.currentVersion)
	return set
}

// startSite starts a site of one node, and writes its recovery key to recovery.txt.
func (b bundleSet) startSite(t *testing.T, program string) *node {
	n := newTree(t).node(program, "site")
	out := n.run(n.initArgs("--site", "440100", "--node", "n1", "--set", b.trustKey)...)
	key, _, _ := strings.Cut(strings.TrimPrefix(out, "recovery key: "), "\n")
	n.write("recovery.txt", key+"\n")
	n.start().shows("440100  n1", "upgrade", "cancel") // it takes orders now
	return n
}

// startMonitoringSite starts a site with built-in rules and a stored input. Release 0.2.0 knows neither.
func (b bundleSet) startMonitoringSite(t *testing.T, program string) *node {
	n := b.startSite(t, program)
	port, err := net.ListenPacket("udp", "127.0.0.1:0")
	n.check(err)
	n.check(port.Close())
	n.run("input", "add", "syslog", "name=devices", "listen="+port.LocalAddr().String())
	n.shows(`"builtin":"on"`, "node", "status", "--json")
	return n
}

// orderUpgrade waits for the end of an upgrade, and returns the table of nodes and the error as one text.
func (n *node) orderUpgrade(bundle string, more ...string) string {
	out, err := n.try(append([]string{"upgrade", bundle, "--settle", "6s", "--wait"}, more...)...)
	if err != nil {
		out += err.Error()
	}
	return out
}

func (n *node) wantText(got string, wanted ...string) {
	n.Helper()
	for _, text := range wanted {
		if !strings.Contains(got, text) {
			n.Fatalf("%s: want %q in:\n%s", n.name, text, got)
		}
	}
}

// monitoring is the part of a node's status that an upgrade must keep.
type monitoring struct {
	Version   string
	Detection struct{ Signatures, Sigma, Scenarios int }
}

func (n *node) readMonitoring() (m monitoring) {
	n.check(json.Unmarshal([]byte(n.run("node", "status", "--json")), &m))
	return m
}

func TestUpgradesByBundle(t *testing.T) {
	bundles := makeBundles(t)
	for name, test := range map[string]func(*testing.T){
		"downgrade":     bundles.testDowngrade,
		"older package": bundles.testTrialsUnderOlderPackage,
		"from 0.4.0":    func(t *testing.T) { bundles.testUpgradeFrom(t, bundles.fourth) },
		"from 0.5.0":    func(t *testing.T) { bundles.testUpgradeFrom(t, bundles.fifth) },
		"from 0.6.0":    func(t *testing.T) { bundles.testUpgradeFrom(t, bundles.sixth) },
		"old order":     bundles.testOldOrder,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// checkDowngradeIsStopped tries to take a monitoring site that runs this version back to 0.2.0.
func (b bundleSet) checkDowngradeIsStopped(n *node) {
	before := n.readMonitoring()
	n.wantText(n.orderUpgrade(b.secondBundle), "0.2.0 (e345e9c0) is older than "+b.currentVersion, "add --older")
	n.wantText(n.orderUpgrade(b.secondBundle, "--older"),
		"back on "+b.currentVersion, "lost sources or rules: input devices", "→ 0", "it has failed")
	after := n.readMonitoring()
	if after != before || after.Detection.Signatures == 0 {
		n.Errorf("the node was %+v, and is %+v", before, after)
	}
}

func (b bundleSet) testDowngrade(t *testing.T) {
	n := b.startMonitoringSite(t, b.current)
	b.checkDowngradeIsStopped(n)

	// A child that runs 0.3.0 cannot tell a downgrade, so the site that gives the order does.
	n.child(b.third, "county", "440106", "--set", b.trustKey)
	n.shows("251b8763", "topology", "show", "--json")
	n.wantText(n.orderUpgrade(b.secondBundle, "--site", "440106"), "older than 0.3.0 (251b8763), which runs on 440106/")

	n.wantText(n.orderUpgrade(b.thirdBundle, "--older"), "done   runs 251b8763")
}

// The installed 0.3.0 does not compare sources and rules, so the program of the bundle has to.
func (b bundleSet) testTrialsUnderOlderPackage(t *testing.T) {
	n := b.startMonitoringSite(t, b.third)
	n.wantText(n.orderUpgrade(b.currentBundle), "done   runs "+b.currentVersion)
	b.checkDowngradeIsStopped(n)
}

func (b bundleSet) testUpgradeFrom(t *testing.T, installed string) {
	n := b.startMonitoringSite(t, installed)
	n.wantText(n.orderUpgrade(b.currentBundle), "done   runs "+b.currentVersion)
}

func (b bundleSet) testOldOrder(t *testing.T) {
	n := b.startSite(t, b.third)
	n.wantText(n.orderUpgrade(b.secondBundle), "done   runs e345e9c0")
	n.run("node", "backup", "--to", here+"backup")
	overtaken := "overtaken  runs " + b.currentVersion

	upgrade(b.current, n) // as a package does
	n.shows(overtaken, "upgrade", "status")
	stop(n)

	restored := n.node(b.current, "restored")
	args := restored.initArgs("--from", "backup", "--key", "recovery.txt", "--site", "440100", "--node", "n2",
		"--set", b.trustKey)
	args[1] = "restore"
	restored.run(args...)
	restored.start().shows(overtaken, "upgrade", "status")
	restored.wantText(restored.orderUpgrade(b.thirdBundle, "--older"), "done   runs 251b8763") // a new order counts
}
