package catalog

import (
	"errors"
	"html"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
)

var nationalSeverities = map[string]vuln.Severity{
	"超危": vuln.Critical,
	"高危": vuln.High,
	"中危": vuln.Medium,
	"低危": vuln.Low,
}

// readCNNVD reads an XML export of CNNVD, China's national vulnerability database, in the format with <entry> or the
// later one with <cnnvd_items>. It searches the text for tags, because the files quote attacks without escaping them,
// so no XML parser accepts them.
func (c *Catalog) readCNNVD(text string, losses *document.Losses) error {
	err := errNoEntries // cleared by the first entry that is read
	opening := "<entry>"
	if strings.Contains(text, "<cnnvd_items>") {
		opening = "<cnnvd_items>"
	}
	for entry := range strings.SplitSeq(text, opening) {
		// Drop the PAV element, which is not imported. Its inner tags, such as <name>, could be mistaken for the
		// entry's own. losses collects the parts of the file that were left out.
		if before, rest, ok := strings.Cut(entry, "<PAV>"); ok {
			after := ""
			if end := strings.LastIndex(rest, "</PAV>"); end >= 0 {
				after = rest[end+len("</PAV>"):]
			}
			entry = before + after
			losses.Add("PAV", document.NotRead, "")
		}
		e := Entry{
			ID:            element(entry, "vuln-id", "cnnvd_id"),
			TitleZH:       element(entry, "name"),
			Severity:      nationalSeverities[element(entry, "overallseverity", "technicalseverity", "severity")],
			DescriptionZH: element(entry, "vuln-descript", "vuln_descript"),
			Solution:      element(entry, "vuln-solution", "vuln_solution"),
		}
		if !vulnIDPattern.MatchString(e.ID) {
			if e.TitleZH != "" {
				losses.Add("entry", "has no number", e.TitleZH)
			}
			continue
		}
		// If the entry has a CVE number, that becomes its ID, and the CNNVD number becomes its alias.
		if cve := element(entry, "cve-id", "cve_id"); isCVE(cve) {
			e.ID, e.Alias = cve, e.ID
		}
		for part := range strings.SplitAfterSeq(entry, "</product>") {
			name := element(part, "product")
			if product, _ := parseCPE(name); product.name != "" && product.version != "" {
				e.Affects = append(e.Affects, Range{Product: name})
			} else if name != "" {
				losses.Add("product", "not a CPE with a version", e.ID)
			}
		}
		c.put(e)
		err = nil
	}
	if err == nil && !strings.HasSuffix(strings.TrimSpace(text), "</cnnvd>") {
		return errors.New("the file of CNNVD breaks off before </cnnvd>: fetch it again")
	}
	return err
}

// element returns the text of the first of the named tags that is not empty. It returns a copy, so that the file's
// memory can be freed.
func element(entry string, names ...string) string {
	for _, name := range names {
		_, text, _ := strings.Cut(entry, "<"+name+">")
		text, _, _ = strings.Cut(text, "</"+name+">")
		if literal, ok := strings.CutPrefix(strings.TrimSpace(text), "<![CDATA["); ok {
			text = strings.TrimSuffix(literal, "]]>")
		} else {
			text = html.UnescapeString(text)
		}
		text = strings.TrimSpace(text)
		if text != "" {
			return strings.Clone(text)
		}
	}
	return ""
}
