package compat

import (
	"encoding/json"
	"net"
	"path/filepath"
	"strings"
	"testing"
)

// startSite starts a site of one node, and writes its recovery key to recovery.txt.
func (b bundleSet) startSite(t *testing.T, program string) *node {
	n := newTree(t).node(program, "site")
	out := n.run(n.initArgs("--site", "440100", "--node", "n1", "--set", b.trustKey)...)
	key, _, _ := strings.Cut(strings.TrimPrefix(out, "recovery key: "), "\n")
	n.write("recovery.txt", key+"\n")
	n.start().shows("440100  n1", "upgrade", "cancel") // it takes orders now
	return n
}

// startMonitoringSite starts a site with built-in rules and a stored input.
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

// bundleSet holds the two programs, and a signed bundle of each.
type bundleSet struct {
	last, current               string
	lastBundle, currentBundle   string
	lastVersion, currentVersion string
	trustKey                    string // the setting that lets a node run the bundles
}

func makeBundles(t *testing.T) bundleSet {
	set := bundleSet{last: program(t, "COMPAT_LAST"), current: program(t, "COMPAT_CURRENT")}
	signer := newTree(t).node(set.current, "signer")
	set.trustKey = "upgrade.keys=" + strings.TrimSpace(signer.run("bundle", "key", "release.key"))
	pack := func(program string) (bundle, version string) {
		version = strings.Fields(signer.node(program, "version").run("version"))[1]
		signer.run("bundle", "make", "--key", "release.key", "--program", program, "--version", version, "--out", version)
		return filepath.Join(signer.dir, version), version
	}
	set.lastBundle, set.lastVersion = pack(set.last)
	set.currentBundle, set.currentVersion = pack(set.current)
	return set
}

func TestUpgradesByBundle(t *testing.T) {
	bundles := makeBundles(t)
	for name, test := range map[string]func(*testing.T){
		"there and back": bundles.testUpgradeAndDowngrade,
		"old order":      bundles.testOldOrder,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func (b bundleSet) testUpgradeAndDowngrade(t *testing.T) {
	n := b.startMonitoringSite(t, b.last)
	county := n.child(b.last, "county", "440106", "--set", b.trustKey)
	county.awaitParentLevel(lastLevel)
	n.awaitLevels(map[string]int{"440100": lastLevel, "440106": lastLevel})
	n.wantText(n.orderUpgrade(b.currentBundle, "--scope", "subtree"), "done   runs "+b.currentVersion)
	n.awaitLevels(map[string]int{"440100": thisLevel, "440106": thisLevel})
	if after := n.readMonitoring(); after.Version != b.currentVersion || after.Detection.Signatures == 0 {
		t.Errorf("after the upgrade the node is %+v, want its rules under %s", after, b.currentVersion)
	}
	n.wantText(n.orderUpgrade(b.lastBundle), b.lastVersion+" is older than "+b.currentVersion, "add --older")
	n.wantText(n.orderUpgrade(b.lastBundle, "--older"), "done   runs "+b.lastVersion)
}

func (b bundleSet) testOldOrder(t *testing.T) {
	n := b.startSite(t, b.last)
	n.wantText(n.orderUpgrade(b.lastBundle), "done   runs "+b.lastVersion)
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
	restored.wantText(restored.orderUpgrade(b.lastBundle, "--older"), "done   runs "+b.lastVersion) // a new order counts
}
