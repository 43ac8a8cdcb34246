package flat

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/chinatime"
)

// WriteCSV writes a row for each value of each indicator. It starts with a byte order mark, so that spreadsheets detect
// UTF-8.
func WriteCSV(to io.Writer, c *threat.Collection) error {
	w := csv.NewWriter(to)
	header := "\ufefftype,value,name,description,severity,confidence,source,tags,tlp,valid_from,valid_until,revoked,created,modified,id"
	if err := w.Write(strings.Split(header, ",")); err != nil {
		return err
	}
	for _, o := range c.Objects {
		// Skip benign indicators. No column marks them as such, so their values would be read back as malicious.
		if slices.Contains(o.Texts("indicator_types"), "benign") {
			continue
		}
		values, _ := o.Observables()
		sharedCells := []string{
			o.Text("name"),
			o.Text("description"),
			o.Text(threat.Severity),
			o.Text("confidence"),
			c.SourceOf(o),
			strings.Join(o.Texts("labels"), ";"),
			c.TLP(o),
			localTime(o, "valid_from"),
			localTime(o, "valid_until"),
			strconv.FormatBool(o.Bool("revoked")),
			localTime(o, "created"),
			localTime(o, "modified"),
			o.ID(),
		}
		for _, value := range values {
			row := append([]string{value.Kind, value.Value}, sharedCells...)
			for i, text := range row {
				row[i] = usertext.EscapeCell(text)
			}
			if err := w.Write(row); err != nil {
				return err
			}
		}
	}
	w.Flush()
	return w.Error()
}

// localTime formats a time of an object as RFC 3339 in Beijing time, so that people read the right day. It returns the
// text unchanged if it is not a valid time, or if the conversion would pass the year 9999, the last that RFC 3339
// allows.
func localTime(o threat.Object, key string) string {
	t, err := time.Parse(time.RFC3339, o.Text(key))
	t = t.In(chinatime.Zone())
	if err != nil || t.Year() > 9999 { // "never" is often written as the last second of 9999 in UTC
		return o.Text(key)
	}
	return t.Format(time.RFC3339Nano)
}

// WriteList writes the list format that sensors use, and returns the count of each kind of value. Each value is written
// once, provided that it is currently valid, may be shared, and passes the guard, which rejects values that would match
// harmless traffic. Everything that the list cannot carry is recorded in losses.
func WriteList(w io.Writer, c *threat.Collection, g *guard.Guard, losses *document.Losses) (map[string]int, error) {
	counts := map[string]int{}
	listed := map[threat.Observable]bool{}
	for _, o := range c.Objects {
		values := valuesInForce(c, o, losses)
		if values == nil {
			continue
		}
		fields := listFields(c, o)
		for _, value := range values {
			if listed[value] {
				continue
			}
			listed[value] = true
			if reason := g.Check(value); reason != "" {
				losses.Add(value.Kind, "held back: "+reason, value.Value)
				continue
			}
			line := value.Kind + " " + strings.ReplaceAll(value.Value, `"`, "%22") + fields + "\n"
			// Parse the line as a sensor would, because one invalid line would get the whole list rejected.
			if _, problems := intel.Parse("", line); problems != nil {
				losses.Add(value.Kind, "does not fit a list; a node's library keeps it", value.Value)
				continue
			}
			if u, err := url.Parse(value.Value); value.Kind == threat.URL && err == nil && u.Port() != "" {
				losses.Add("port of a url", "sensors match the url on every port", value.Value)
			}
			if _, err := io.WriteString(w, line); err != nil {
				return nil, err
			}
			counts[value.Kind]++
		}
	}
	return counts, nil
}

// valuesInForce returns the values of the STIX object o that belong in a list, or nil if o must be left out. It records
// the reason in losses, and also the properties of o that a list cannot express. The arguments of losses.Add are the
// thing that is lost, the reason, and an example.
func valuesInForce(c *threat.Collection, o threat.Object, losses *document.Losses) []threat.Observable {
	// exact is false if the indicator's pattern is more than a plain list of these values.
	values, exact := o.Observables()
	reason := ""
	switch {
	case o.Type() != "indicator":
		losses.Add(o.Type(), "not an indicator", "")
		return nil
	case o.Bool("revoked"):
		reason = "revoked"
	case o["valid_until"] != nil && !o.Time("valid_until").After(c.Now):
		reason = "expired"
	case o.Time("valid_from").After(c.Now.Add(24 * time.Hour)): // a time without a zone may be that far ahead
		reason = "not valid yet"
	case slices.Contains(o.Texts("indicator_types"), "benign"):
		reason = "names something benign"
	case c.TLP(o) == "tlp:red":
		reason = "held back: TLP:RED must not be passed on"
	case values == nil:
		reason = "has no value that a sensor could look for alone"
	}
	if reason != "" {
		losses.Add("indicator", reason, o.Text("pattern"))
		return nil
	}
	if !exact {
		losses.Add("indicator.pattern", "only its single values are carried", o.Text("pattern"))
	}
	if o["valid_until"] != nil {
		losses.Add("indicator.valid_until", "a list does not expire: convert and issue it anew", o.Text("valid_until"))
	}
	if tlp := c.TLP(o); strings.HasPrefix(tlp, "tlp:amber") {
		losses.Add(tlp, "a list has no markings: mind to whom it is issued", "")
	}
	// Record a single loss if o has any property that a list does not handle.
	for key := range o {
		if !slices.Contains(handledProperties, key) {
			losses.Add("context of an indicator", "a list has only name, severity, confidence and source", "")
			break
		}
	}
	return values
}

// handledProperties are the properties that a list carries or acts on, or that are only STIX boilerplate.
var handledProperties = []string{
	"name", threat.Severity, "confidence", threat.Source, "created_by_ref",
	"pattern", "pattern_type", "valid_from", "valid_until", "revoked",
	"type", "id", "spec_version", "created", "modified",
}

// listFields returns the attributes that follow the value on a list's line: severity, confidence, name and source. Each
// begins with a space.
func listFields(c *threat.Collection, o threat.Object) string {
	var b strings.Builder
	if n, ok := threat.ParseSeverity(o.Text(threat.Severity)); ok {
		fmt.Fprintf(&b, " severity=%d", n)
	}
	if n, ok := threat.ParseConfidence(o.Text("confidence")); ok {
		fmt.Fprintf(&b, " confidence=%d", n)
	}
	for _, field := range [][2]string{
		{"name", cmp.Or(o.Text("name"), o.Text("description"))}, {"source", c.SourceOf(o)},
	} {
		// The list format has no escapes, so a line break in a name would inject a line that bypasses the guard.
		words := strings.FieldsFunc(threat.Truncate(field[1]), func(r rune) bool {
			return r == '"' || r == ' ' || !unicode.IsPrint(r)
		})
		if len(words) > 0 {
			b.WriteString(" " + field[0] + `="` + strings.Join(words, " ") + `"`)
		}
	}
	return b.String()
}
