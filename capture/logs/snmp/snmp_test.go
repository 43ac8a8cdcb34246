package snmp

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/event"
	"fengsui/capture/logs/logstest"
)

func secretsFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secrets")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func client(t *testing.T, addr string) *gosnmp.GoSNMP {
	t.Helper()
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		t.Fatal(err)
	}
	n, _ := strconv.ParseUint(port, 10, 16)
	return &gosnmp.GoSNMP{
		Target:    host,
		Port:      uint16(n),
		Community: "agency",
		Version:   gosnmp.Version2c,
		Timeout:   5 * time.Second,
	}
}

func send(t *testing.T, c *gosnmp.GoSNMP, trap gosnmp.SnmpTrap) {
	t.Helper()
	if err := c.Connect(); err != nil {
		t.Fatal(err)
	}
	defer c.Conn.Close()
	if _, err := c.SendTrap(trap); err != nil {
		t.Fatal(err)
	}
}

func TestTraps(t *testing.T) {
	in := logstest.New(t)
	in.Start(&Traps{
		Listen:  "127.0.0.1:0",
		Secrets: secretsFile(t, "# ours\ncommunity agency\nuser ops SHA256 authentic-phrase AES private-phrase\n"),
	})
	linkDown := []gosnmp.SnmpPDU{
		{Name: trapOID, Type: gosnmp.ObjectIdentifier, Value: genericTrapPrefix + "3"},
		{Name: "1.3.6.1.2.1.2.2.1.2.7", Type: gosnmp.OctetString, Value: "端口7"},
		{Name: "1.3.6.1.4.1.9.9.1", Type: gosnmp.Integer, Value: 42},
	}
	send(t, client(t, in.WaitForAddr()), gosnmp.SnmpTrap{Variables: linkDown})
	in.Lines(1)

	inform := client(t, in.WaitForAddr()) // sent until it is answered
	send(t, inform, gosnmp.SnmpTrap{Variables: linkDown, IsInform: true})
	in.Lines(2)

	v1 := client(t, in.WaitForAddr())
	v1.Version = gosnmp.Version1
	send(t, v1, gosnmp.SnmpTrap{
		Enterprise:   "1.3.6.1.4.1.2011",
		AgentAddress: "192.0.2.9",
		GenericTrap:  6,
		SpecificTrap: 12,
		Variables:    linkDown[2:],
	})
	in.Lines(3)

	v3 := client(t, in.WaitForAddr())
	v3.Version, v3.SecurityModel, v3.MsgFlags = gosnmp.Version3, gosnmp.UserSecurityModel, gosnmp.AuthPriv
	v3.SecurityParameters = &gosnmp.UsmSecurityParameters{
		UserName:                 "ops",
		AuthoritativeEngineID:    "\x80\x00\x1f\x88\x80abcd",
		AuthoritativeEngineBoots: 1,
		AuthoritativeEngineTime:  1,
		AuthenticationProtocol:   gosnmp.SHA256,
		AuthenticationPassphrase: "authentic-phrase",
		PrivacyProtocol:          gosnmp.AES,
		PrivacyPassphrase:        "private-phrase",
	}
	send(t, v3, gosnmp.SnmpTrap{Variables: linkDown})
	got := in.Lines(4)
	for i, want := range [][]string{
		{
			`"event.original":"127.0.0.1 linkDown `,
			`ifDescr=端口7 1.3.6.1.4.1.9.9.1=42"`,
			`"snmp.ifDescr":"端口7"`,
			`"snmp.row":"7"`,
			`"snmp.1.3.6.1.4.1.9.9.1":42`,
		},
		{`"event.action":"linkDown"`},
		{`"event.code":"1.3.6.1.4.1.2011.0.12"`, `"observer.ip":"192.0.2.9"`},
		{`"event.action":"linkDown"`},
	} {
		for _, w := range want {
			if !strings.Contains(got[i], w) {
				t.Errorf("trap %d lacks %s: %s", i, w, got[i])
			}
		}
	}
	stranger := client(t, in.WaitForAddr())
	stranger.Community = "public"
	send(t, stranger, gosnmp.SnmpTrap{Variables: linkDown})
	send(t, client(t, in.WaitForAddr()), gosnmp.SnmpTrap{Variables: linkDown})
	if got := in.Lines(5); len(got) != 5 {
		t.Errorf("a stranger's trap was taken: %q", got[5:])
	}
}

func TestRowsOfTables(t *testing.T) {
	for object, want := range map[string]string{
		".1.3.6.1.2.1.2.2.1.10.3": "ifInOctets 3",
		".1.3.6.1.2.1.1.5.0":      "sysName 0",
		".1.3.6.1.4.1.9.1":        "1.3.6.1.4.1.9.1 ",
	} {
		if name, row := splitOID(object); name+" "+row != want {
			t.Errorf("%s is %q row %q, want %q", object, name, row, want)
		}
	}
}

func TestSecretsThatAreNone(t *testing.T) {
	for _, text := range []string{"", "user a\nwrong\n", "user a ROT13 x\n", "community\n"} {
		if _, err := readSecrets(secretsFile(t, text)); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func FuzzTrap(f *testing.F) {
	packet, err := (&gosnmp.SnmpPacket{
		Version: gosnmp.Version2c, Community: "c", PDUType: gosnmp.SNMPv2Trap,
		Variables: []gosnmp.SnmpPDU{{Name: trapOID, Type: gosnmp.ObjectIdentifier, Value: genericTrapPrefix + "3"}},
	}).MarshalMsg()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(packet)
	r := newReceiver(&secrets{})
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := r.decode(b)
		if err != nil {
			return
		}
		var e event.Event
		e.Reset("snmptrap", time.Time{})
		fillTrap(&e, "x", p)
	})
}

func TestCommunitiesAreRefusedWhereOnlyUsersAreListed(t *testing.T) {
	trap := gosnmp.SnmpPacket{Version: gosnmp.Version2c, Community: "public", PDUType: gosnmp.SNMPv2Trap}
	trap.Variables = []gosnmp.SnmpPDU{{Name: trapOID, Type: gosnmp.ObjectIdentifier, Value: genericTrapPrefix + "3"}}
	datagram, err := trap.MarshalMsg()
	if err != nil {
		t.Fatal(err)
	}
	usersOnly := secretsFile(t, "user ops SHA256 authentic-phrase\n")
	for path, wantAccepted := range map[string]bool{"": true, usersOnly: false} {
		listed, err := readSecrets(path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := newReceiver(listed).decode(datagram); (err == nil) != wantAccepted {
			t.Errorf("secrets file %q: got the error %v, want accepted = %v", path, err, wantAccepted)
		}
	}
}
