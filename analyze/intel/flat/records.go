package flat

import (
	"cmp"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/threat"
)

// This file knows the intelligence records of annex F of GB/T 42583-2023: one each for domains, addresses and files.
// Their fields were read in an unofficial transcription.

// recordTypes lists the field that holds the value of each type of record, and the fields of which one shows that an
// object is such a record. The order matters: a domain's record also has "ip", for its past addresses.
var recordTypes = []struct{ value, telltales string }{
	{"ioc", "ioc_type|intel_type|source_name"},
	{"md5", "md5Condition|maliciousType|maliciousFamily"},
	{"ip", "data_type|source_name"},
}

// valueFieldOf returns the name of the field that holds a record's value, or "" if n is no record.
func valueFieldOf(n *document.Node) string {
	for _, t := range recordTypes {
		// Logs have an address and a source too, but neither of these fields.
		if !n.Has(t.telltales) || t.value == "ip" && !n.Has("confidence|tlp") {
			continue
		}
		for _, field := range n.Children() {
			if document.NameMatches(field.Name, t.value) {
				return field.Name
			}
		}
		if n.Has("ioc_type") { // a domain's record without its value
			return ""
		}
	}
	return ""
}

// ReadRecords reads the records of GB/T 42583 at any depth of a JSON document, and reports whether it has any.
func (r *Reader) ReadRecords(root *document.Node) bool {
	records := r.appendRecords(nil, root)
	plans := map[string]*columnSelection{}
	r.readRows(records, func(record *document.Node) *columnSelection {
		for _, field := range record.Children() {
			r.classifyColumn(field.Name)
		}
		name := valueFieldOf(record)
		if plans[name] == nil {
			plans[name] = selectValueColumns(document.Header{name})
		}
		return plans[name]
	})
	return records != nil
}

// appendRecords appends the records at and below n. A sharing mark outside the records holds for the whole file.
func (r *Reader) appendRecords(records []*document.Node, n *document.Node) []*document.Node {
	for _, member := range n.All(".") {
		member.Skip("code|msg") // the status of the answer
		if valueFieldOf(member) != "" {
			records = append(records, member)
			continue
		}
		if tlp, text := parseMarkCell("tlp", member.Text("tlp")); threat.Stricter(r.tlp, tlp) != r.tlp {
			r.tlp = tlp
			r.tlpText = text
		}
		for _, child := range member.Children() {
			records = r.appendRecords(records, child)
		}
	}
	return records
}

// tlpByNumber gives the levels that the annex writes as numbers: free, a community, the organisation, the recipient.
var tlpByNumber = map[string]string{"0": "tlp:clear", "1": "tlp:green", "2": "tlp:amber", "3": threat.Red}

// parseMarkCell returns the TLP label for a cell in a column of sharing marks, and the text that states it. Numbers are
// understood only under the heading "tlp", because other scales, such as that of secrecy, may run the other way.
func parseMarkCell(heading, cell string) (tlp, text string) {
	number := strings.TrimSuffix(usertext.Fold(cell), ".0") // some programs write every number with a point
	if tlp := tlpByNumber[number]; tlp != "" && matchesHeading(heading, "tlp") {
		return tlp, tlp
	}
	tlp, _ = threat.ParseMark(cell)
	return tlp, cell
}

// readContext copies the annex's descriptive columns to the custom properties that package claim reads.
func readContext(row *document.Node, o threat.Object) {
	o.Set("x_platform", strings.Join(row.Texts("platform"), ", "))
	o.Set("x_family", cellText(row, "maliciousFamily"))
	o.Set("x_stage", cellText(row, "killchain"))
	o.Set("x_actor", cellText(row, "campaign"))
	o.Set("x_library_type", cellText(row, "intel_type|maliciousType"))
	if row.Bool("APT") {
		o["x_library_type"] = "apt"
	}
	// In the record of an address, "type" may say what the address does.
	if row.Has("data_type") && !threat.IsKind(row.Peek("type")) {
		o.Set("name", cmp.Or(o.Text("name"), cellText(row, "type")))
	}
}

// readTypeWord returns the word in a row's type column. A platform's own number in "ioc_type" says nothing here, so the
// kind is then inferred from the value.
func readTypeWord(row *document.Node) string {
	word := row.Text(typeColumns)
	if row.Has("ioc_type") && strings.Trim(word, "0123456789") == "" {
		return ""
	}
	return word
}
