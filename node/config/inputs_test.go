package config

import (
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
