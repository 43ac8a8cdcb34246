package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/capture/logs/transports"
)

func TestExampleShowsEveryInput(t *testing.T) {
	c, err := Parse("example", "/", []byte(Example()), transports.All())
	if err != nil {
		t.Fatal(err)
	}
	for _, tr := range transports.All() {
		for _, s := range tr.New().Settings() {
			if s.Name == "password_file" && tr.Name == "sftp" {
				continue // it excludes key_file, and stands there as a comment
			}
			if !slices.ContainsFunc(c.Inputs, func(in Input) bool {
				return in.Type == tr.Name &&
					slices.Contains(c.explicitKeys,
						inputsPath+
							"["+
							strconv.Itoa(slices.IndexFunc(c.Inputs, func(o Input) bool { return o.Name == in.Name }))+
							"]."+s.Name)
			}) {
				t.Errorf("the example does not show %s of %s", s.Name, tr.Name)
			}
		}
	}
}

func TestProblemsOfInputs(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		if _, err := Parse("f.yaml", "/dir", []byte(minimal+text), transports.All()); err == nil || err.Error() != want {
			t.Errorf("%q:\ngot  %v\nwant %s", text, err, want)
		}
	}
	f("inputs: [{type: syslog, listn: '1.1.1.1:1'}]\n",
		`f.yaml:5:25: inputs[0].listn: unknown key; did you mean listen?`)
	f("inputs: [{listen: '1.1.1.1:1'}]\n",
		`f.yaml:5:10: inputs[0]: type is not given; add one of `+strings.Join(transportNames(transports.All()), ", "))
	f("inputs: [{type: sql, password: x}]\n",
		`f.yaml:5:22: inputs[0].password: secrets are not written into this file; put it into a file of mode 0600 and use password_file`)
	f("inputs: [{type: syslog, protocol: udp, tls: true}]\n", `f.yaml:5:10: inputs[0]: tls needs protocol tcp or relp`)
	f("inputs: [{type: syslog}, {type: syslog}]\n",
		`f.yaml:5:26: inputs[1]: another input is called "syslog" too; give each a name`)
	f("inputs: [{type: syslog, time_zone: Mars}]\n",
		`f.yaml:5:36: inputs[0].time_zone: "Mars" is no time zone; write such as +08:00 or Asia/Urumqi`)
	f("inputs: {type: syslog}\n",
		`f.yaml:5:9: inputs: is keys with values, want a list; start each input with a dash, such as `+
			"`- type: syslog`")
}

func TestOnlyPullingInputsHaveFailover(t *testing.T) {
	share := Values{
		"type":          "smb",
		"address":       "10.0.0.1:139",
		"netbios_name":  "WEB01",
		"share":         "logs",
		"user":          "u",
		"password_file": "p",
		"paths":         []any{"*.log"},
	}
	in, err := ParseInput(share, "/etc", transports.All())
	if _, has := in.Values()["failover"]; err != nil || has {
		t.Errorf("without failover: %v, %v", in.Values(), err)
	}
	share["failover"] = true
	if in, err := ParseInput(share, "/etc", transports.All()); err != nil || !in.Failover || in.Values()["failover"] != true {
		t.Errorf("with failover: %+v, %v", in, err)
	}
	if _, err := ParseInput(Values{"type": "syslog", "failover": true}, "/etc", transports.All()); err == nil {
		t.Error("a listening input has failover")
	}
}

func TestListeningInputsTakeAllowedNetworks(t *testing.T) {
	for _, tr := range transports.All() {
		in := Input{Run: tr.New()}
		got := slices.Contains(keyPaths(in.keys(nil)), "allow")
		if want := slices.Contains([]string{"syslog", "http", "netflow", "snmptrap", "wef"}, tr.Name); got != want {
			t.Errorf("%s has the key allow: got %v, want %v", tr.Name, got, want)
		}
	}
	values := Values{"type": "syslog", "allow": "10.1.2.3/16, 10.2.0.5,::ffff:10.3.0.0/112,::ffff:10.4.0.1,fe80::1%eth0"}
	in, err := ParseInput(values, "/etc", transports.All())
	const want = "[10.1.0.0/16 10.2.0.5/32 10.3.0.0/16 10.4.0.1/32 fe80::1/128]"
	if got := fmt.Sprint(in.AllowedNetworks()); err != nil || got != want {
		t.Errorf("got %s and the error %v, want %s", got, err, want)
	}
	if _, err := ParseInput(Values{"type": "syslog", "allow": "10.1.0.0/33"}, "/etc", transports.All()); err == nil {
		t.Error("got no error for a malformed network, want one")
	}
}

func TestEmptyAllowIsNotWritten(t *testing.T) {
	in, err := ParseInput(Values{"type": "syslog", "allow": []any{}}, "/etc", transports.All())
	if err != nil {
		t.Fatal(err)
	}
	var dump strings.Builder
	(&Config{Inputs: []Input{in}}).dumpInputs(&dump)
	if _, has := in.Values()["allow"]; has || strings.Contains(dump.String(), "allow") {
		t.Errorf("got %v and %q, want neither to have allow", in.Values(), dump.String())
	}
}
