package config

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/event"
)

// Share is an external system to which alerts and events are forwarded.
type Share struct {
	Name        string
	Type        string   // syslog, webhook or kafka
	To          string   // host:port of syslog, URL of a webhook
	Brokers     []string // Kafka only
	Topic       string   // Kafka only
	What        []string // alerts, third-party, logs, events; empty = alerts
	Filter      string   // in the search query language; "" = everything
	Format      string   // json or cef
	Hide, Mask  []string // fields to omit, and fields to mask
	TLS         bool     // for syslog and Kafka; a webhook's URL scheme selects TLS
	Authorities string   // PEM file of trusted CAs; "" = the system's
	TokenFile   string   // webhook only
	Expect      string   // webhook only: text that only a successful response contains
}

const sharePath = "share"

func shareKeys() []key[Share] {
	return []key[Share]{
		{
			path:  "type",
			doc:   "syslog, webhook or kafka",
			field: func(s *Share) any { return &s.Type },
			check: oneOf("syslog", "webhook", "kafka"),
		},
		{
			path:  "name",
			doc:   "what the target is called",
			field: func(s *Share) any { return &s.Name },
			check: checkName,
		},
		{
			path:  "to",
			doc:   "host:port of syslog, or the URL of a webhook",
			field: func(s *Share) any { return &s.To },
			check: checkNotEmpty,
		},
		{
			path:  "brokers",
			doc:   "of Kafka, each host:port",
			field: func(s *Share) any { return &s.Brokers },
			check: checkNotEmpty,
		},
		{path: "topic", doc: "of Kafka", field: func(s *Share) any { return &s.Topic }, check: checkNotEmpty},
		{
			path:  "what",
			doc:   "alerts (of the site and those below), third-party (alerts of others' devices), logs, events",
			field: func(s *Share) any { return &s.What },
			check: oneOf("alerts", "third-party", "logs", "events"),
		},
		{
			path:  "filter",
			doc:   "only what a search for this would find",
			field: func(s *Share) any { return &s.Filter },
			check: checkNotEmpty,
		},
		{
			path:  "format",
			doc:   "json or cef",
			field: func(s *Share) any { return &s.Format },
			check: oneOf("json", "cef"),
		},
		{
			path:  "hide",
			doc:   "fields that do not leave the site",
			field: func(s *Share) any { return &s.Hide },
			check: checkField,
		},
		{
			// Only the first letter of a masked field leaves the site.
			path:  "mask",
			doc:   "fields of which only the first letter does",
			field: func(s *Share) any { return &s.Mask },
			check: checkField,
		},
		{path: "tls", doc: "false: syslog or Kafka in clear", field: func(s *Share) any { return &s.TLS }},
		{
			path:       "authorities",
			doc:        "PEM file with who may have signed the target's certificate; left out: the system's",
			field:      func(s *Share) any { return &s.Authorities },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:       "token_file",
			doc:        "file with the token a webhook wants",
			field:      func(s *Share) any { return &s.TokenFile },
			check:      checkNotEmpty,
			isFilePath: true,
		},
		{
			path:  "expect",
			doc:   "text that only a webhook's successful answer contains",
			field: func(s *Share) any { return &s.Expect },
			check: checkNotEmpty,
		},
	}
}

func checkField(s string) string {
	if _, ok := event.Lookup(s); !ok {
		return "is no field; docs/fields.md lists them"
	}
	return ""
}

// readShares reads the list of forwarding targets.
func (r *reader) readShares(n ast.Node) {
	if n == nil || n.Type() == ast.NullType {
		return
	}
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		r.addProblem(n, sharePath, "is "+kindOf(n)+", want a list",
			"start each target with a dash, such as `- type: syslog`")
		return
	}
	fields := shareKeys()
	for i, item := range list.Values {
		path := fmt.Sprintf("%s[%d]", sharePath, i)
		values, ok := r.mapping(item, path)
		if !ok {
			continue
		}
		s := Share{What: []string{"alerts"}, Format: "json", TLS: true}
		problemsBefore := len(r.problems)
		for _, v := range values {
			name, ok := r.keyName(v, path+".")
			if !ok {
				continue
			}
			j := slices.IndexFunc(fields, func(k key[Share]) bool { return k.path == name })
			if j < 0 {
				r.addUnknownKey(v.Key, path+"."+name, keyPaths(fields))
				continue
			}
			setField(r, fields[j], path+"."+name, &s, v.Value)
		}
		if s.Name == "" {
			s.Name = s.Type
		}
		if len(r.problems) > problemsBefore {
			continue
		}
		if problem := s.validate(); problem != "" {
			r.addProblem(item, path, problem, "")
		}
		if slices.ContainsFunc(r.config.Share, func(share Share) bool { return share.Name == s.Name }) {
			r.addProblem(item, path, "another target is called "+quote(s.Name)+" too", "give each a name")
		}
		r.config.Share = append(r.config.Share, s)
	}
}

// validate describes the first missing or conflicting setting, or returns "".
func (s *Share) validate() string {
	switch {
	case s.Type == "":
		return "type is not given; add one of syslog, webhook, kafka"
	case s.Type == "kafka" && (len(s.Brokers) == 0 || s.Topic == "" || s.To != ""):
		return "kafka wants brokers and a topic, and no to"
	case s.Type != "kafka" && (len(s.Brokers) > 0 || s.Topic != ""):
		return "brokers and topic belong to kafka"
	case s.TokenFile != "" && s.Type != "webhook":
		return "token_file belongs to a webhook"
	case s.Expect != "" && s.Type != "webhook":
		return "expect belongs to a webhook"
	case s.Type == "webhook":
		if u, err := url.Parse(s.To); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return "to is no URL; write such as https://soc.example.gov.cn/events"
		}
		return ""
	case s.Type == "syslog":
		return checkHostPort(s.To)
	}
	// Only a Kafka target gets here.
	for _, b := range s.Brokers {
		if problem := checkHostPort(b); problem != "" {
			return problem
		}
	}
	return ""
}

func checkHostPort(s string) string {
	if host, port, err := net.SplitHostPort(s); err != nil || host == "" || !isValidPort(port, false /* allowZero */) {
		return quote(s) + " is no address; write such as 10.20.0.9:6514"
	}
	return ""
}

// dumpShares writes the targets as a YAML list. It omits empty settings, and puts the list's dash before the first
// setting of each target.
func (c *Config) dumpShares(b *strings.Builder) {
	if len(c.Share) == 0 {
		b.WriteString("share: [] # default\n")
		return
	}
	b.WriteString("share: # given\n")
	for _, s := range c.Share {
		linePrefix := "  - "
		for _, k := range shareKeys() {
			if value := dumpValue(k.field(&s)); value != `""` && value != "[]" {
				fmt.Fprintf(b, "%s%s: %s\n", linePrefix, k.path, value)
				linePrefix = "    "
			}
		}
	}
}
