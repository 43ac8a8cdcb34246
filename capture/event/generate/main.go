// Command generate reads dictionary.yaml and writes the field name constants and docs/fields.md.
package main

import (
	"fmt"
	"go/format"
	"os"
	"strings"

	"github.com/goccy/go-yaml"
)

// field is an entry of the dictionary. List means that the field has several values. Secret is the category of
// sensitive data that the field holds, if any. Alias is the field's name in Windows events and Sigma rules.
type field struct {
	name string
	Type string `yaml:"type"`
	List bool   `yaml:"list"`
	// Means is the field's description in the documentation.
	Means  string `yaml:"means"`
	Secret string `yaml:"secret"`
	Alias  string `yaml:"alias"`
}

func main() {
	if err := run(); err != nil {
		panic(err) // go generate prints it and stops
	}
}

func run() error {
	list, err := readDictionary("dictionary.yaml")
	if err != nil {
		return err
	}
	code, err := generateCode(list)
	if err != nil {
		return err
	}
	if err := os.WriteFile("names_gen.go", code, 0o644); err != nil {
		return err
	}
	return os.WriteFile("../../docs/fields.md", []byte(generateDocs(list)), 0o644)
}

func readDictionary(path string) ([]field, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	// Decode the file twice: into entries for the order of the fields, and strictly into byName for their values.
	var entries yaml.MapSlice
	if err := yaml.Unmarshal(text, &entries); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	var byName map[string]field
	if err := yaml.UnmarshalWithOptions(text, &byName, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	list := make([]field, 0, len(entries))
	for _, e := range entries {
		f := byName[e.Key.(string)]
		f.name = e.Key.(string)
		if typeNames[f.Type] == "" {
			return nil, fmt.Errorf("%s: %s has the type %q", path, f.name, f.Type)
		}
		if f.Secret != "" && secretNames[f.Secret] == "" {
			return nil, fmt.Errorf("%s: %s has the secret %q", path, f.name, f.Secret)
		}
		list = append(list, f)
	}
	return list, nil
}

// typeNames maps the dictionary's types to constants of package event. Read-only.
var typeNames = map[string]string{
	"text":  "TypeText",
	"int":   "TypeInt",
	"uint":  "TypeUint",
	"float": "TypeFloat",
	"bool":  "TypeBool",
	"time":  "TypeTime",
	"ip":    "TypeIP",
	"mac":   "TypeMAC",
}

// secretNames maps the dictionary's secret categories to constants of package event. Read-only.
var secretNames = map[string]string{
	"credential": "SecretCredential",
	"person":     "SecretPerson",
	"account":    "SecretAccount",
	"excerpt":    "SecretExcerpt",
}

// generateCode returns Go source with one constant per field, and the lookup tables.
func generateCode(list []field) ([]byte, error) {
	var code, names, kinds, secrets, aliases strings.Builder
	code.WriteString("// Code generated from dictionary.yaml by generate; DO NOT EDIT.\n\npackage event\n\n// Names of " +
		"fields; docs/fields.md says what they mean.\nconst (\n\t_ Name = iota\n")
	seen := map[string]string{}
	for _, f := range list {
		c := constantName(f.name)
		// Both the constant name and the alias, if there is one, must be unique.
		uniqueKeys := []string{c}
		if f.Alias != "" {
			uniqueKeys = append(uniqueKeys, "alias "+f.Alias)
		}
		for _, key := range uniqueKeys {
			if other, ok := seen[key]; ok {
				return nil, fmt.Errorf("%s and %s would both be %s", other, f.name, key)
			}
			seen[key] = f.name
		}
		fmt.Fprintf(&code, "\t%s\n", c)
		fmt.Fprintf(&names, "\t%s: %q,\n", c, f.name)
		if kind := typeNames[f.Type]; kind != "TypeText" || f.List {
			fmt.Fprintf(&kinds, "\t%s: {%s, %t},\n", c, kind, f.List)
		}
		if f.Secret != "" {
			fmt.Fprintf(&secrets, "\t%s: %s,\n", c, secretNames[f.Secret])
		}
		if f.Alias != "" {
			fmt.Fprintf(&aliases, "\t%q: %s,\n", f.Alias, c)
		}
	}
	fmt.Fprintf(&code,
		")\n\n// names are the texts by number. Never written.\nvar names = [...]string{\n%s}\n\n// kinds "+
			"are the types of values by number, where they are not one text. Never written.\nvar kinds = "+
			"[len(names)]kind{\n%s}\n\n// secrets are what fields tell of people, by number. Never written.\n"+
			"var secrets = [len(names)]Secret{\n%s}\n\n// aliases are the numbers by what Windows and Sigma "+
			"rules call a field. Never written.\nvar aliases = map[string]Name{\n%s}\n",
		&names, &kinds, &secrets, &aliases)
	return format.Source([]byte(code.String()))
}

// constantName returns the Go name of a field: source.ip is SourceIP, and fengsui.db.user is DBUser.
func constantName(name string) string {
	var b strings.Builder
	for _, word := range strings.FieldsFunc(strings.TrimPrefix(name, "fengsui."), func(r rune) bool {
		return r == '.' || r == '_'
	}) {
		if known, ok := initialisms[word]; ok {
			b.WriteString(known)
		} else {
			b.WriteString(strings.ToUpper(word[:1]) + word[1:])
		}
	}
	return b.String()
}

// initialisms holds the words that need more than an initial capital. Read-only.
var initialisms = func() map[string]string {
	m := map[string]string{"ttls": "TTLs", "ids": "IDs", "websocket": "WebSocket"}
	for _, w := range strings.Fields(`ack alpn as asn cve cyu db dcerpc dhcp dht dnp3 dns enip ftp guid hassh http http2 iana icmp icmpv6 id ike imap
		ip irc ja3 ja3s ja4 krb5 ldap mac md5 mime mqtt nat nfs ntlm ntp os pdu pop3 prf qos quic rdp rfb rpc sha1 sha256 sid sip sm2 sm3 smb smtp
		sni snmp spi ssh tcp tftp tlcp tls tns ttl tx udp ui uri url usm uuid vlan vni xid`) {
		m[w] = strings.ToUpper(w)
	}
	return m
}()

// generateDocs returns the Markdown reference of the fields.
func generateDocs(list []field) string {
	var b strings.Builder
	fmt.Fprintf(&b, `# Fields

Every event, whether a flow, a transaction, a line of a log or an alert, has these names: those of the Elastic Common Schema 8.17 where it has the field, and names under `+
		"`fengsui.`"+` for the rest. Bytes and nanoseconds are the units.
This page is made from [dictionary.yaml](../capture/event/dictionary.yaml) by `+
		"`make generate`"+`. An event can have other names as well: those of its sender.

Each event also has `+"`@timestamp`"+` (when it happened), `+"`event.dataset`"+` (what it is: flow, http, dns, …), `+
		"`event.sequence`"+` (its number on the node that took it), `+
		"`event.severity`"+` (0 none, 1 低危, 2 中危, 3 高危, 4 危急) and, when it was not seen live, `+"`event.ingested`"+`.

| name | type | what |
|---|---|---|
`)
	for _, f := range list {
		kind, description := f.Type, f.Means
		if f.List {
			kind += ", list"
		}
		if f.Secret != "" {
			description = strings.TrimSpace(description + " (secret: " + f.Secret + ")")
		}
		if f.Alias != "" {
			description = strings.TrimSpace(description + " (Windows and Sigma: " + f.Alias + ")")
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", f.name, kind, strings.ReplaceAll(description, "|", "\\|"))
	}
	return b.String()
}
