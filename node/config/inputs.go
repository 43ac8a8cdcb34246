package config

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/logs"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
)

// Input is one configured source of logs.
type Input struct {
	Name string     // defaults to Type
	Type string     // name of the transport
	Unit string     // organization its senders belong to; "" = not known
	Pack string     // mapping pack (log format definition) for its lines; "" = detected per line
	Zone string     // time zone for timestamps without one; "" = +08:00
	Run  logs.Input // the transport's implementation and its settings

	Encoding string // character encoding of its lines; "" = detected
	Failover bool   // only one of the nodes that have an input of this name runs it

	Allow []string // addresses and networks from which a listening input takes logs; empty = all
}

// AllowedNetworks returns Allow as networks, in the form in which the addresses of senders are compared.
func (in Input) AllowedNetworks() (networks []netip.Prefix) {
	for _, text := range in.Allow {
		// An invalid network contains no address, so a text that has escaped validation admits nobody.
		network := netrange.Parse(text)
		const mappedPrefixBits = 96 // of ::ffff:0:0/96, in which IPv6 embeds the addresses of IPv4
		if network.Addr().Is4In6() && network.Bits() >= mappedPrefixBits {
			network = netip.PrefixFrom(network.Addr().Unmap(), network.Bits()-mappedPrefixBits)
		}
		networks = append(networks, network.Masked())
	}
	return networks
}

// inputsPath is the key of the list of inputs.
const inputsPath = "inputs"

// inputKeys returns the keys common to all inputs. Each transport adds its own. A key is one setting in the
// configuration file. Its doc is the help text, and its field function returns a pointer to the field of Input that it
// sets (see Input for the meanings).
func inputKeys(transports []logs.Transport) []key[Input] {
	return []key[Input]{
		{
			path:  "type",
			doc:   "how logs arrive: " + strings.Join(transportNames(transports), ", "),
			field: func(i *Input) any { return &i.Type },
			check: oneOf(transportNames(transports)...),
		},
		{path: "name", doc: "what the input is called", field: func(i *Input) any { return &i.Name }, check: checkName},
		{
			path:  "unit",
			doc:   "organization its senders belong to",
			field: func(i *Input) any { return &i.Unit },
			check: checkName,
		},
		{
			path:  "pack",
			doc:   "mapping pack of its lines; left out: found by each line",
			field: func(i *Input) any { return &i.Pack },
			check: checkNotEmpty,
		},
		{
			path:  "time_zone",
			doc:   "of times that name none",
			field: func(i *Input) any { return &i.Zone },
			check: checkTimeZone,
		},
		{
			path:  "encoding",
			doc:   "of its lines: utf-8, gb18030, gbk, big5, latin1, utf-16; left out: found from them",
			field: func(i *Input) any { return &i.Encoding },
			check: checkEncoding,
		},
	}
}

// keys returns all keys that are valid for this input. transports gives the valid types, and may be nil if the keys are
// only read.
func (in *Input) keys(transports []logs.Transport) []key[Input] {
	keys := inputKeys(transports)
	// Run is the transport's implementation. It is nil until the input's type is known.
	switch in.Run.(type) {
	case nil:
		return keys
	case logs.Puller:
		// Inputs that pull from a remote source support failover. Kafka needs none, because its consumer groups already
		// share topics among nodes.
		keys = append(keys, failoverKey())
	}
	keys = append(keys, settingKeys(in.Run.Settings())...)
	if logs.Listens(in.Run) {
		keys = append(keys, allowKey())
	}
	return keys
}

// allowKey returns the key for Input.Allow.
func allowKey() key[Input] {
	return key[Input]{
		path:  "allow",
		doc:   "addresses and networks that may send to an input that listens; left out: all",
		field: func(i *Input) any { return &i.Allow },
		check: checkNetwork,
		kind:  uservalue.Networks,
	}
}

// failoverKey returns the key for Input.Failover. With failover, only one of the site's nodes that have the input runs
// it. Another node takes over if that one fails.
func failoverKey() key[Input] {
	return key[Input]{
		path:  "failover",
		doc:   "of the site's nodes that have this input, one runs it, and another when that one fails",
		field: func(i *Input) any { return &i.Failover },
	}
}

func transportNames(transports []logs.Transport) (out []string) {
	for _, t := range transports {
		out = append(out, t.Name)
	}
	return out
}

// settingKeys converts a transport's settings to keys. Each setting's To already points into the transport, so the
// key's field function ignores its argument.
func settingKeys(settings []logs.Setting) (out []key[Input]) {
	for _, s := range settings {
		check := s.Check
		if check == nil {
			check = checkNotEmpty
		}
		out = append(out, key[Input]{
			path:       s.Name,
			doc:        s.Doc,
			field:      func(*Input) any { return s.To },
			check:      check,
			isFilePath: s.File,
		})
	}
	return out
}

// readInputs reads the list of inputs.
func (r *reader) readInputs(n ast.Node) {
	if n == nil || n.Type() == ast.NullType {
		return
	}
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		r.addProblem(n, inputsPath, "is "+kindOf(n)+", want a list",
			"start each input with a dash, such as `- type: syslog`")
		return
	}
	for i, item := range list.Values {
		if in, ok := r.readInput(item, fmt.Sprintf("%s[%d]", inputsPath, i)); ok {
			if slices.ContainsFunc(r.config.Inputs, func(input Input) bool { return input.Name == in.Name }) {
				r.addProblem(item, fmt.Sprintf("%s[%d]", inputsPath, i),
					"another input is called "+quote(in.Name)+" too",
					"give each a name")
			}
			r.config.Inputs = append(r.config.Inputs, in)
		}
	}
}

// readInput reads one entry of the list of inputs, and adds its problems to r. ok is false if the entry has an invalid
// key or no type.
func (r *reader) readInput(item ast.Node, path string) (in Input, ok bool) {
	values, ok := r.mapping(item, path)
	if !ok {
		return in, false
	}
	problemsBefore := len(r.problems)
	for _, t := range r.transports { // find the type first, because it determines the valid keys
		for _, v := range values {
			if k, isText := v.Key.(*ast.StringNode); isText && k.Value == "type" {
				if text, _ := scalar(v.Value); text == t.Name {
					in.Run = t.New()
				}
			}
		}
	}
	keys := in.keys(r.transports)
	for _, v := range values {
		name, ok := r.keyName(v, path+".")
		if !ok {
			continue
		}
		keyIndex := slices.IndexFunc(keys, func(k key[Input]) bool { return k.path == name })
		switch {
		case keyIndex >= 0:
			setField(r, keys[keyIndex], path+"."+name, &in, v.Value)
		// Report an unknown key only if the type is valid. Otherwise the transport's keys are not known.
		case in.Run != nil:
			r.addUnknownKey(v.Key, path+"."+name, keyPaths(keys))
		}
	}
	if len(r.problems) > problemsBefore {
		return in, false
	}
	if in.Run == nil {
		r.addProblem(item, path, "type is not given", "add one of "+strings.Join(transportNames(r.transports), ", "))
		return in, false
	}
	if reason := in.Run.Check(); reason != "" {
		r.addProblem(item, path, replaceQuoted(reason, HideSecrets), "")
	}
	if in.Name == "" {
		in.Name = in.Type
	}
	return in, true
}

// dumpInputs writes the inputs as a YAML list, with every setting that is not empty. The first line of each input
// begins with a dash.
func (c *Config) dumpInputs(b *strings.Builder) {
	if len(c.Inputs) == 0 {
		b.WriteString("inputs: [] # default\n")
		return
	}
	b.WriteString("inputs: # given\n")
	for _, in := range c.Inputs {
		linePrefix := "  - "
		for _, k := range in.keys(nil) {
			if k.path == "allow" && len(in.Allow) == 0 {
				continue // earlier releases reject this key as unknown
			}
			if value := dumpValue(k.field(&in)); value != `""` {
				fmt.Fprintf(b, "%s%s: %s\n", linePrefix, k.path, value)
				linePrefix = "    "
			}
		}
	}
}

// checkEncoding returns the reason why s is not a valid encoding, or "".
func checkEncoding(s string) string {
	if _, err := logs.ParseEncoding(s); err != nil {
		return "is not one of auto, utf-8, gb18030, gbk, big5, latin1, utf-16"
	}
	return ""
}

// checkTimeZone accepts a UTC offset or a name from the time zone database.
func checkTimeZone(s string) string {
	if _, err := timeutil.ParseZone(s); err != nil {
		return "is no time zone; write such as +08:00 or Asia/Urumqi"
	}
	return ""
}
