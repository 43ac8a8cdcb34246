package hostmap

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
)

// claim applies a claim a minute after the last, and returns the subject that an alert in its VLAN would get.
func (n *network) claim(c Claim) Subject {
	n.t.Helper()
	n.now = n.now.Add(time.Minute)
	c.At = n.now
	if err := n.Observe(c, n.stored); err != nil {
		n.t.Fatal(err)
	}
	return n.SubjectOf(Reference{Address: c.Address, VLAN: c.VLAN, Name: joinName(c.Name, c.Domain), At: n.now})
}

// log makes the claims of a log that a host sends itself, and returns the subject of an alert about it.
func (n *network) log(sender netip.Addr, name string) Subject {
	n.t.Helper()
	n.claim(Claim{Source: SourceDomain}.WithName(name))
	n.claim(Claim{Source: SourceSender, Address: sender}.WithName(name))
	return n.SubjectOf(Reference{Name: name, Sender: sender, At: n.now})
}

func (n *network) rename(former, present string) {
	n.t.Helper()
	n.claim(Claim{Source: SourceRename, Former: former}.WithName(present))
}

func (n *network) wantHost(subject Subject, name string, ambiguity Ambiguity) {
	n.t.Helper()
	if got := n.Identify(subject); got.Name != name || got.Ambiguity != ambiguity {
		n.t.Errorf("%v: got %q with the ambiguity %q, want %q with %q", subject, got.Name, got.Ambiguity, name, ambiguity)
	}
}

var relayed netip.Addr // the sender of a log that was read from a file

func TestFullName(t *testing.T) {
	for text, want := range map[string]string{
		"WWW.Czj.example.cn.": "www.czj.example.cn", "pc1.localdomain": "pc1", "pc1.corp.local": "pc1.corp.local",
		"PC1$": "pc1", "pc1.a b": "pc1", "bogon": "", "localhost.corp.example": "", "10.0.0.1": "",
	} {
		if got := FullName(text); got != want {
			t.Errorf("FullName(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestAShortNameJoinsOnlyOneDomain(t *testing.T) {
	n := newNetwork(t)
	finance := n.log(x, "www.czj.example")
	n.wantHosts(one(finance, named("www"), Subject{Address: x}))
	n.wantHost(finance, "www", "")

	audit := n.log(relayed, "www.sjj.example")
	other := n.see(SourceNTLM, y, "www", "")
	n.wantHosts(one(finance, Subject{Address: x}, n.log(x, "www")), one(audit), one(named("www")), one(other))
	n.wantHost(finance, "www.czj.example", "")
	n.wantHost(audit, "www.sjj.example", "")
	n.wantHost(named("www"), "www", SharedName)
}

func TestClonesAreToldApartByTheirSenders(t *testing.T) {
	n := newNetwork(t)
	n.log(x, "win-1")
	second := n.log(y, "win-1")
	n.wantHosts(one(n.log(x, "win-1"), Subject{Address: x}), one(second, Subject{Address: y}), one(named("win-1")))
	n.wantHost(named("win-1"), "win-1", SharedName)

	// A laptop that comes back at another address keeps its record.
	before := n.log(z, "laptop")
	n.now = n.now.Add(12 * time.Hour)
	n.wantHosts(one(before, n.log(netip.MustParseAddr("10.0.0.4"), "laptop")))
}

func TestARenamedHostStaysOneHost(t *testing.T) {
	n := newNetwork(t)
	first := n.log(x, "win-1")
	n.rename("win-1", "pc3")
	n.now = n.now.Add(time.Hour)
	stale := n.log(x, "win-1")
	n.rename("pc3", "pc4.corp.example")
	present := n.log(x, "pc4.corp.example")
	n.now = n.now.Add(time.Hour)
	successor := n.log(y, "pc3")
	n.wantHosts(one(first, stale, present, named("pc3"), Subject{Address: x}), one(successor, Subject{Address: y}))
	if got := n.Identify(first); got.Name != "pc4" || !slices.Equal(got.FormerNames, []string{"pc3", "win-1"}) {
		t.Errorf("got %+v, want pc4 with two former names", got)
	}
	for key := range n.stored {
		n.Remove(key)
	}
	if left := n.linkCount + len(n.domains) + len(n.renamedFrom) + len(n.renamedTo) + len(n.byLinkedName); left != 0 {
		t.Errorf("got %d entries after all links have expired, want none", left)
	}
}

func TestRenamingsJoinNoTwoMachines(t *testing.T) {
	n := newNetwork(t)
	image := n.log(relayed, "image")
	n.rename("image", "pc1")
	n.rename("image", "pc2")
	n.wantHosts(one(image), one(named("pc1")), one(named("pc2")))
	n.wantHost(image, "image", SharedName)

	n.log(x, "infected")
	n.log(y, "healthy")
	forged := Claim{Source: SourceRename, Former: "infected", Name: "healthy", At: n.now.Add(time.Hour)}
	if err := n.Observe(forged, n.stored); !errors.Is(err, ErrContested) {
		t.Errorf("a renaming to a name in use: got %v, want ErrContested", err)
	}
}

func TestALeaseGetsTheNameOfItsRequest(t *testing.T) {
	n := newNetwork(t)
	n.claim(Claim{Source: SourceRequest, Mark: "mac:1", Name: "pc1"})
	n.wantHost(n.see(SourceDHCP, x, "", "mac:1"), "pc1", "")
	answeredFirst := n.see(SourceDHCP, y, "", "mac:2")
	n.claim(Claim{Source: SourceRequest, Mark: "mac:2", Name: "pc2"})
	n.wantHost(answeredFirst, "pc2", "")

	n.claim(Claim{Source: SourceRequest, Mark: "mac:3", Name: "pc3"})
	n.now = n.now.Add(time.Hour)
	n.wantHost(n.see(SourceDHCP, z, "", "mac:3"), "", "")
	n.wantHost(n.see(SourceDHCP, x, "renamed", "mac:1"), "renamed", "")
}

func TestOverlappingVLANs(t *testing.T) {
	n := newNetwork(t)
	first := n.claim(Claim{Source: SourceDHCP, Address: x, Mark: "mac:1", Name: "pc1", VLAN: 110})
	n.wantHost(n.SubjectOf(Reference{Address: x, VLAN: 999, At: n.now}), "pc1", "")
	second := n.claim(Claim{Source: SourceDHCP, Address: x, Mark: "mac:2", Name: "pc2", VLAN: 120})
	n.see(SourceDHCP, x, "pc1", "mac:1") // a renewal shows no VLAN
	unknown := n.SubjectAt(x, n.now)
	n.wantHosts(one(first, n.SubjectOf(Reference{Address: x, VLAN: 110, At: n.now})), one(second), one(unknown))
	n.wantHost(first, "pc1", SharedAddress)
	n.wantHost(unknown, "", SharedAddress)
	if got := n.Rivals(unknown); len(got) != 3 {
		t.Errorf("got the rivals %v, want the leases of both machines", got)
	}
	third := n.claim(Claim{Source: SourceDHCP, Address: x, Mark: "mac:3", Name: "pc3", VLAN: 110})
	n.wantHosts(one(first), one(second), one(third))
	n.wantHost(first, "pc1", ReassignedAddress)
}

func TestAPoolAddressBelongsToItsUserOfTheTime(t *testing.T) {
	n := newNetwork(t)
	connect := func(user, peer string, address netip.Addr) Subject {
		return n.claim(Claim{Source: SourceVPN, Address: address, User: user, Mark: "vpn:" + user + "@" + peer})
	}
	li := connect("li", "a", x)
	n.servers[x] = true
	wang := connect("wang", "b", x)
	n.wantHost(li, "", ReassignedAddress)
	n.servers[x] = false
	n.wantHosts(one(li, connect("li", "a", y)), one(wang, connect("wang", "c", x)), one(connect("li", "d", z)))
	if got := n.Identify(li); got.User != "li" || got.Address != y || got.Ambiguity != "" {
		t.Errorf("got %+v, want li at %s", got, y)
	}
}

func TestTheIPv6AddressesOfOneCardAreOneHost(t *testing.T) {
	n := newNetwork(t)
	send := func(address, mark string) Subject { return n.see(SourceIPv6, netip.MustParseAddr(address), "", mark) }
	leased := n.see(SourceDHCP, x, "pc1", "mac:1")
	n.wantHosts(
		one(leased, send("2001:db8:1::a", "mac:1"), send("2001:db8:2::b", "mac:1")),
		one(send("fd00::1", "mac:2"), send("fd00::2", "mac:2"), send("2001:db8::3", "mac:2"), send("fe80::4", "mac:2")),
		one(send("fd00:1::1", "mac:router")), one(send("fd00:2::1", "mac:router")))
	if got := n.Identify(leased).Address; got != x {
		t.Errorf("got the address %s, want %s", got, x)
	}
	if err := n.try(SourceIPv6, netip.MustParseAddr("fd00::1"), "", "mac:1"); !errors.Is(err, ErrContested) {
		t.Errorf("a second card at an address: got %v, want ErrContested", err)
	}
}

func TestRestoredTablesAgreeAfterRandomClaims(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(items ...string) string { return items[random.IntN(len(items))] }
	for range 40 {
		n := newNetwork(t)
		var subjects []Subject
		for range 30 {
			n.now = n.now.Add(time.Duration(random.IntN(900)) * time.Minute)
			c := Claim{Source: Source(pick("sender", "log", "dhcp", "domain", "rename")), At: n.now}
			c = c.WithName(pick("a", "b", "c") + pick("", ".one.example", ".two.example"))
			switch c.Source {
			case SourceRename:
				c.Former = pick("a", "b", "d")
			case SourceDHCP:
				c.Mark, c.VLAN = pick("mac:1", "mac:2", "mac:3"), uint16(random.IntN(3))
				fallthrough
			case SourceSender, SourceLog:
				c.Address = netip.MustParseAddr(pick("10.0.0.1", "10.0.0.2"))
			}
			_ = n.Observe(c, n.stored) // some are contested
			subjects = append(subjects, n.SubjectOf(Reference{Address: c.Address, VLAN: c.VLAN, Name: c.Name, At: n.now}))
			n.Rivals(subjects[len(subjects)-1])
		}
		byKey := map[string][]Subject{}
		for _, subject := range subjects {
			key := n.Identify(subject).Key
			byKey[key] = append(byKey[key], subject)
		}
		n.wantHosts(slices.Collect(maps.Values(byKey))...)
	}
}

func TestRenameOf(t *testing.T) {
	const windows = "winlog.provider_name=EventLog;winlog.event_data.Data="
	for _, c := range []struct{ kind, fields, want string }{
		{"windows", windows + "WIN-1,PC3;winlog.computer_name=PC3.corp.example", "win-1 pc3.corp.example"},
		{"windows", windows + "WIN-1,A-VERY-LONG-NAM;winlog.computer_name=A-VERY-LONG-NAME-7", "win-1 a-very-long-name-7"},
		{"windows", windows + "WIN-1,PC3;winlog.computer_name=OTHER", ""},
		{"windows", "winlog.provider_name=App;winlog.event_data.Data=A,B;winlog.computer_name=B", ""},
		{"hostname", "host.name=old;fengsui.host.new_name=web2", "old web2"},
		{"hostname", "host.name=web2;fengsui.host.new_name=web2", " web2"},
		{"sudo", "host.name=old;event.outcome=success;process.command_line=/bin/hostnamectl set-hostname web2", "old web2"},
		{"sudo", "host.name=old;event.outcome=failure;process.command_line=/bin/hostnamectl set-hostname web2", ""},
		{"sudo", "host.name=old;event.outcome=success;process.command_line=/bin/hostnamectl -H db set-hostname web2", ""},
	} {
		var e event.Event
		e.Reset(c.kind, start)
		e.Uint(event.WinlogEventID, windowsRenamed)
		for field := range strings.SplitSeq(c.fields, ";") {
			name, value, _ := strings.Cut(field, "=")
			e.Str(e.Name(name), value)
		}
		got := ""
		if claim, ok := RenameOf(&e); ok {
			got = fmt.Sprint(claim.Former, " ", joinName(claim.Name, claim.Domain))
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.fields, got, c.want)
		}
	}
}
