package normalize

import "testing"

func TestSpeech(t *testing.T) {
	r := NewReader(NewPacks(set(t, `
pack: any
guess: true
speech: {}
fields: {source.ip: "@from", source.port: "@port|@from", destination.ip: "@to", event.outcome: "@said", event.type: "@said"}
`)))
	for line, want := range map[string]string{
		"login failed for bob from 192.0.2.1 port 4022":              "source.ip=192.0.2.1 source.port=4022 event.outcome=failure",
		"Client '192.0.2.1' supplied unknown user 'foo'":             "source.ip=192.0.2.1 event.outcome=failure",
		"connected to 198.51.100.2:443 for the client 192.0.2.1:500": "source.ip=192.0.2.1 source.port=500 destination.ip=198.51.100.2",
		"192.0.2.1 -> 198.51.100.2 dropped":                          "source.ip=192.0.2.1 destination.ip=198.51.100.2",
		"Access denied for 2001:db8::7.":                             "source.ip=2001:db8::7 event.outcome=failure event.type=denied",
		"用户admin从192.0.2.1访问198.51.100.2，密码错误":                       "source.ip=192.0.2.1 destination.ip=198.51.100.2 event.outcome=failure",
		"Authentication succeeded, host [2001:db8::7]:22":            "source.ip=2001:db8::7 event.outcome=success",
		"version 1.2.3.4.5 of 10:11:12":                              "unread",
		"00:00:5e:00:53:01 joined":                                   "unread",
		"nothing here :: at all":                                     "unread",
	} {
		if got := fields(r, line, Hints{}); got != want {
			t.Errorf("%s:\n%s\nexpected\n%s", line, got, want)
		}
	}
}

func TestSides(t *testing.T) {
	r := NewReader(NewPacks(set(t, `
pack: any
guess: true
read: "closed {a} and {b}"
sides: {client: a, server: b}
fields: {source.ip: a, source.port: a, destination.port: b}
`)))
	for line, want := range map[string]string{
		"closed 192.0.2.1:443 and 192.0.2.2:51000":  "source.ip=192.0.2.2 source.port=51000 destination.port=443",
		"closed 192.0.2.1:51000 and 192.0.2.2:443":  "source.ip=192.0.2.1 source.port=51000 destination.port=443",
		"closed 192.0.2.1:8443 and 192.0.2.2:51000": "source.ip=192.0.2.2 source.port=51000 destination.port=8443",
		"closed 192.0.2.1:1433 and 192.0.2.2:2100":  "source.ip=192.0.2.1 source.port=1433 destination.port=2100",
	} {
		if got := fields(r, line, Hints{}); got != want {
			t.Errorf("%s:\n%s\nexpected\n%s", line, got, want)
		}
	}
}
