package config

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
)

// masked replaces a value that Dump hides.
const masked = "(set, not shown)"

// Dump writes the effective settings as YAML, each marked as given or default. Secrets within values and the name of the
// node's passphrase file are masked, so that a dump can be sent to support.
func (c *Config) Dump(w io.Writer) error {
	var b strings.Builder
	section := ""
	for _, setting := range keys() {
		// This is the first key of the capture section. keys() does not include the list of capture sources, so write
		// that list here, together with the section's heading.
		if setting.path == "capture.home_net" {
			c.dumpSources(&b)
			section = "capture"
		}
		// For a path "section.key", write the section's heading before its first key, and indent the key.
		name := setting.path
		if keySection, rest, nested := strings.Cut(setting.path, "."); nested {
			if keySection != section {
				b.WriteString(keySection + ":\n")
			}
			section, name = keySection, "  "+rest
		} else {
			section = ""
		}
		origin := "default"
		if slices.Contains(c.explicitKeys, setting.path) {
			origin = "given"
		}
		value := dumpValue(setting.field(c))
		if value == `""` {
			fmt.Fprintf(&b, "# %s: not set\n", name)
			continue
		}
		if setting.path == "passphrase_file" && c.PassphraseFile != "" {
			value = quote(masked)
		}
		fmt.Fprintf(&b, "%s: %s # %s\n", name, value, origin)
	}
	c.dumpInputs(&b)
	c.dumpShares(&b)
	c.dumpZones(&b)
	_, err := io.WriteString(w, replaceQuoted(b.String(), HideSecrets))
	return err
}

func (c *Config) dumpZones(b *strings.Builder) {
	if len(c.Zones) == 0 {
		b.WriteString("zones: [] # default\n")
		return
	}
	b.WriteString("zones: # given\n")
	for _, z := range c.Zones {
		var members []string
		for _, n := range z.Networks {
			members = append(members, fmt.Sprintf("%q", n))
		}
		for _, v := range z.VLANs {
			members = append(members, fmt.Sprintf("%q", fmt.Sprintf("vlan:%d", v)))
		}
		for _, v := range z.VNIs {
			members = append(members, fmt.Sprintf("%q", fmt.Sprintf("vni:%d", v)))
		}
		fmt.Fprintf(b, "  - name: %q\n    kind: %q\n    members: [%s]\n", z.Name, z.Kind, strings.Join(members, ", "))
	}
}

func (c *Config) dumpSources(b *strings.Builder) {
	b.WriteString("capture:\n")
	if len(c.Capture) == 0 {
		b.WriteString("  sources: [] # default\n")
		return
	}
	b.WriteString("  sources: # given\n")
	for _, s := range c.Capture {
		if s.Interface != "" {
			fmt.Fprintf(b, "    - name: %q\n      interface: %q\n", s.Name, s.Interface)
			fmt.Fprintf(b, "      workers: %d\n      snaplen: %d\n      ring: %s\n      promiscuous: %t\n", s.Workers,
				s.SnapLen, uservalue.FormatSize(s.RingBytes), s.Promiscuous)
		} else {
			fmt.Fprintf(b, "    - name: %q\n      pcap: %q\n      speed: %g\n      repeat: %d\n", s.Name, s.Pcap,
				s.Speed, s.Repeat)
		}
		if s.Filter != "" {
			fmt.Fprintf(b, "      filter: %q\n", s.Filter)
		}
	}
}

// dumpValue formats a setting as YAML, given a pointer to its field in the Config.
func dumpValue(fieldPointer any) string {
	switch v := fieldPointer.(type) {
	case *string:
		return fmt.Sprintf("%q", *v)
	case autoBool:
		return v.String()
	case limitValue:
		return v.String()
	case *bool:
		return fmt.Sprint(*v)
	case *int:
		return fmt.Sprint(*v)
	case *int64:
		// Settings of type int64 are sizes in bytes.
		return uservalue.FormatSize(*v)
	case *float64:
		return fmt.Sprintf("%g", *v)
	case *time.Duration:
		return v.String()
	case *[]string:
		quoted := make([]string, len(*v))
		for i, s := range *v {
			quoted[i] = fmt.Sprintf("%q", s)
		}
		return "[" + strings.Join(quoted, ", ") + "]"
	case *map[string]string:
		names := make([]string, 0, len(*v))
		for name := range *v {
			names = append(names, name)
		}
		slices.Sort(names)
		for i, name := range names {
			names[i] = fmt.Sprintf("%s: %q", name, (*v)[name])
		}
		return "{" + strings.Join(names, ", ") + "}"
	}
	return "?"
}
