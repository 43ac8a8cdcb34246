// Package render lays out the documents of cases for printing: forms, warnings, notices and approvals from the plan's
// templates, and registers as tables. It also defines which parts of a document are signed, and verifies a signature
// before printing it.
//
// Concurrency: the package has no state.
package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"fengsui/gmcrypto"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

func formBlock(p *cases.Document) (b printdoc.Block) {
	for _, f := range p.Fields {
		b.Fields = append(b.Fields, printdoc.FormRow{Name: f.Name, Value: f.Value})
	}
	return b
}

// digest hashes the case number, the form, its template and every field. Date and addressees are left out, because one
// approved text may be sent later and to several addressees.
func digest(p *cases.Document) gmcrypto.Fingerprint {
	return (&printdoc.Document{
		Number: p.Case.Number,
		Title:  p.Form.ZH,
		Drill:  p.Case.Drill,
		Blocks: []printdoc.Block{{Text: p.Template}, formBlock(p)},
	}).Digest()
}

// Sign uses sign to obtain the signature of the person who approves the document in the role p.By.
func Sign(p *cases.Document, sign func(signature.Statement) (*signature.Signature, error)) (cases.Signature, error) {
	s, err := sign(signature.Statement{
		Case:     p.Case.Number,
		Subject:  p.Form.EN,
		Role:     p.By.EN,
		Level:    p.Case.Level.Key,
		Document: digest(p),
	})
	if err != nil {
		return cases.Signature{}, err
	}
	proof, err := json.Marshal(s)
	return cases.Signature{Digest: s.Document.String(), Proof: proof}, err
}

// Verify checks that a signature was given for this document in the given role, and returns the signer's claim.
func Verify(p *cases.Document, role string, given *cases.Signature, trust assertion.Trust) (*signature.Claim, error) {
	var s signature.Signature
	if err := json.Unmarshal(given.Proof, &s); err != nil {
		return nil, fmt.Errorf("read a signature: %w", err)
	}
	if s.Document != digest(p) || s.Role != role {
		return nil, errors.New("the signature was given for another text, or in another role")
	}
	return &s.Claim, s.Verify(trust)
}

var (
	placeholder = regexp.MustCompile(`\{[^{}]+\}`)
	columnGap   = regexp.MustCompile(`\s{2,}`)
)

// Sender holds the site name and phone number of a document's sender.
type Sender struct{ Site, Phone string }

// qualifyRole replaces the tier that begins a plan's role name with the site's name: 县政府 becomes 天河区政府.
func (s Sender) qualifyRole(role string) string {
	if s.Site != "" && strings.HasPrefix(role, s.Site) {
		return role
	}
	sameTier := map[string]string{"省": "省", "自治区": "区", "市": "市州盟", "州": "州", "盟": "盟", "县": "县区旗", "区": "区", "旗": "旗"}
	for tier, endings := range sameTier {
		if rest, ok := strings.CutPrefix(role, tier); ok && strings.TrimRight(s.Site, endings) != s.Site {
			return s.Site + rest
		}
	}
	return strings.TrimSpace(s.Site + " " + role)
}

// Document lays out a case document from the plan's template. In a template, "# " begins the title, [表格] inserts the
// form and {名称} inserts a field. Parts of a line that are separated by several spaces are spread across the line.
func Document(p *cases.Document, from Sender, trust assertion.Trust) *printdoc.Document {
	d := &printdoc.Document{
		Title: p.Form.ZH, Number: p.Case.Number, Drill: p.Case.Drill, Draft: p.Draft, Signed: digest(p),
		Issuer: from.qualifyRole(p.By.ZH), Date: printdoc.Date(p.At),
	}
	if p.Version > 1 {
		d.Number += fmt.Sprintf("（第 %d 版，改动：%s）", p.Version, strings.Join(p.Changed, "、"))
	}
	// warnings and notices get the red masthead of official documents
	if p.Case.Kind != cases.KindIncident && p.Template == "" {
		d.Masthead = "网络安全" + p.Form.ZH
		d.Title = p.Case.Title
	}
	values := map[string]string{
		"收件":   addressees(p),
		"日期":   d.Date,
		"填报人":  cmp.Or(p.Who.Full, p.Who.Name),
		"电话":   from.Phone,
		"发文机关": d.Issuer,
		"编号":   p.Case.Number,
	}
	for _, step := range p.Approvals {
		who, line := describeApproval(p, step, trust)
		values["签发人"], d.Signatures = who, append(d.Signatures, step.What.ZH+"（"+step.Role.ZH+"）："+line)
	}
	for _, f := range p.Fields {
		values[f.Name] = f.Value
	}
	for line := range strings.Lines(cmp.Or(p.Template, "送：{收件}\n[表格]")) {
		line = strings.TrimSpace(line)
		switch parts := fillLine(line, values); {
		case line == "[表格]":
			d.Blocks = append(d.Blocks, formBlock(p))
		case parts == nil, line == "{发文机关}": // the issuer is printed at the end of every document anyway
		case strings.HasPrefix(line, "# "):
			d.Title = strings.TrimPrefix(strings.Join(parts, " "), "# ")
		case columnGap.MatchString(line), p.Template == "":
			d.Blocks = append(d.Blocks, printdoc.Block{Line: parts})
		default:
			d.Blocks = append(d.Blocks, printdoc.Block{Text: parts[0]})
		}
	}
	d.Blocks = append(d.Blocks, annex(p)...)
	return d
}

// fillLine substitutes the placeholders of a line and returns its parts, omitting labels whose value is empty.
func fillLine(line string, values map[string]string) (parts []string) {
	for _, part := range columnGap.Split(line, -1) {
		text := placeholder.ReplaceAllStringFunc(part, func(name string) string {
			return values[strings.Trim(name, "{}")]
		})
		if bare := text != part && text == placeholder.ReplaceAllString(part, "") &&
			strings.HasSuffix(text, "："); text != "" && !bare {
			parts = append(parts, text)
		}
	}
	return parts
}

func addressees(p *cases.Document) string {
	if p.Case.Kind == cases.KindTicket {
		return p.Case.Unit.Name
	}
	var names []string
	for _, to := range p.To {
		if !slices.Contains(names, to.ZH) {
			names = append(names, to.ZH)
		}
	}
	return strings.Join(names, "、")
}

// describeApproval returns the person who performed an approval step, and the line that describes the signature.
func describeApproval(p *cases.Document, step cases.Step, trust assertion.Trust) (who, line string) {
	if step.At.IsZero() {
		return "待签", "待签"
	}
	if step.Signature == nil {
		who = cmp.Or(step.Stated, step.Who.Full, step.Who.Name) + "（待补签）"
		return who, who
	}
	claim, err := Verify(p, step.Role.EN, step.Signature, trust)
	if err != nil {
		return "签名无效", "签名无效"
	}
	return cmp.Or(claim.Full, claim.Name), claim.Line(stats.Beijing())
}

// Register returns the records of a register as a table.
func Register(r *cases.RecordList) spreadsheet.Table {
	t := spreadsheet.Table{
		Name:    r.What.ZH,
		Columns: slices.Concat([]string{"登记时间"}, r.Fields, []string{"说明", "责任单位", "登记人", "迟"}),
	}
	for _, record := range r.Records {
		row := []string{record.At.In(stats.Beijing()).Format("2006-01-02 15:04")}
		for _, name := range r.Fields {
			row = append(row, record.Fields[name])
		}
		t.Rows = append(t.Rows, append(row, record.Text, record.By.ZH, cmp.Or(record.Who.Full, record.Who.Name),
			map[bool]string{true: "是"}[record.Late]))
	}
	return t
}
