package config

import (
	"testing"

	"fengsui/capture/logs/transports"
)

func TestATargetUsesTLSUnlessItSaysOtherwise(t *testing.T) {
	const text = "share: [{type: kafka, brokers: ['a:1'], topic: a}, {type: syslog, to: 'a:1', tls: false}]\n"
	c, err := Parse("f.yaml", "/dir", []byte(minimal+text), transports.All())
	if err != nil || !c.Share[0].TLS || c.Share[1].TLS {
		t.Errorf("got %+v and %v, want TLS for the first target only", c, err)
	}
}

func TestProblemsOfSharing(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"share: [{to: 'a:1'}]\n", `f.yaml:5:9: share[0]: type is not given; add one of syslog, webhook, kafka`},
		{"share: [{type: syslog, to: 'a'}]\n", `f.yaml:5:9: share[0]: "a" is no address; write such as 10.20.0.9:6514`},
		{
			"share: [{type: webhook, to: 'a:1'}]\n",
			`f.yaml:5:9: share[0]: to is no URL; write such as https://soc.example.gov.cn/events`,
		},
		{"share: [{type: kafka, to: 'a:1'}]\n", `f.yaml:5:9: share[0]: kafka wants brokers and a topic, and no to`},
		{
			"share: [{type: syslog, to: 'a:1', mask: [user.nam]}]\n",
			`f.yaml:5:42: share[0].mask[0]: "user.nam" is no field; docs/fields.md lists them`,
		},
		{
			"share: [{type: syslog, to: 'a:1'}, {type: syslog, to: 'b:1'}]\n",
			`f.yaml:5:36: share[1]: another target is called "syslog" too; give each a name`,
		},
	} {
		if _, err := Parse("f.yaml", "/dir", []byte(minimal+c.text), transports.All()); err == nil || err.Error() != c.want {
			t.Errorf("%q:\ngot  %v\nwant %s", c.text, err, c.want)
		}
	}
}
