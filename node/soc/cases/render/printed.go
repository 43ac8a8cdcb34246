// Package render lays out the documents of cases for printing. Forms, warnings, notices and approvals follow the
// templates of the site's emergency response plan. Registers, the logbooks that the plan requires, become tables.
// The package also defines which parts of a document are signed, and verifies a signature before printing it.
//
// Concurrency: the package has no state.
package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/gmcrypto"
	"fengsui/internal/lazyregexp"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

func formBlock(doc *cases.Document) (b printdoc.Block) {
	for _, f := range doc.Fields {
		b.Fields = append(b.Fields, printdoc.FormRow{Name: f.Name, Value: f.Value})
	}
	return b
}

// digest hashes the case number, the form, its template and every field. Date and addressees are left out, because one
// approved text may be sent later and to several addressees.
func digest(doc *cases.Document) gmcrypto.Fingerprint {
	return (&printdoc.Document{
		Number: doc.Case.Number,
		Title:  doc.Form.ZH,
		Drill:  doc.Case.Drill,
		Blocks: []printdoc.Block{{Text: doc.Template}, formBlock(doc)},
	}).Digest()
}

// Sign uses sign to obtain the signature of the person who approves the document in the role doc.By.
func Sign(doc *cases.Document, sign func(signature.Statement) (*signature.Signature, error)) (cases.Signature, error) {
	s, err := sign(signature.Statement{
		Case:     doc.Case.Number,
		Subject:  doc.Form.EN,
		Role:     doc.By.EN,
		Level:    doc.Case.Level.Key,
		Document: digest(doc),
	})
	if err != nil {
		return cases.Signature{}, err
	}
	proof, err := json.Marshal(s)
	return cases.Signature{Digest: s.Document.String(), Proof: proof}, err
}

// Verify checks that a signature was given for this document in the given role. It returns the signature's claim, which
// identifies the signer.
func Verify(doc *cases.Document, role string, given *cases.Signature, trust assertion.Trust) (*signature.Claim, error) {
	var s signature.Signature
	if err := json.Unmarshal(given.Proof, &s); err != nil {
		return nil, fmt.Errorf("read a signature: %w", err)
	}
	if s.Document != digest(doc) || s.Role != role {
		return nil, errors.New("the signature was given for another text, or in another role")
	}
	return &s.Claim, s.Verify(trust)
}

var (
	placeholder = lazyregexp.New(`\{[^{}]+\}`)
	columnGap   = lazyregexp.New(`\s{2,}`)
)

// Sender holds the site name and phone number of a document's sender.
type Sender struct{ Site, Phone string }

// qualifyRole adds the site's name to the name of a role. If the role begins with the word for the site's
// administrative tier, the site's name replaces that word: 县政府 (county government) becomes 天河区政府 (Tianhe District
// government).
func (s Sender) qualifyRole(role string) string {
	if s.Site != "" && strings.HasPrefix(role, s.Site) {
		return role
	}
	// siteEndingsByTier maps the tier word of a role (province, city, county and their equivalents) to the characters
	// in which the name of a site of that tier may end.
	siteEndingsByTier := map[string]string{
		"省":   "省",
		"自治区": "区",
		"市":   "市州盟",
		"州":   "州",
		"盟":   "盟",
		"县":   "县区旗",
		"区":   "区",
		"旗":   "旗",
	}
	for tier, endings := range siteEndingsByTier {
		// The role must begin with the tier word, and the site's name must end in one of the tier's characters.
		rest, roleHasTier := strings.CutPrefix(role, tier)
		siteHasTier := strings.TrimRight(s.Site, endings) != s.Site
		if roleHasTier && siteHasTier {
			return s.Site + rest
		}
	}
	return strings.TrimSpace(s.Site + " " + role)
}

// Document lays out a case document from the plan's template. In a template, "# " begins the title, [表格] inserts the
// form and {名称} inserts a field. Parts of a line that are separated by several spaces are spread across the line.
func Document(doc *cases.Document, from Sender, trust assertion.Trust) *printdoc.Document {
	printed := &printdoc.Document{
		Title: doc.Form.ZH, Number: doc.Case.Number, Drill: doc.Case.Drill, Draft: doc.Draft, Signed: digest(doc),
		Issuer: from.qualifyRole(doc.By.ZH), Date: printdoc.Date(doc.At),
	}
	// For a revised document, add its version and the list of changes to the number.
	if doc.Version > 1 {
		printed.Number += fmt.Sprintf("（第 %d 版，改动：%s）", doc.Version, strings.Join(doc.Changed, "、"))
	}
	// Warnings and notices that have no template get the red masthead of official documents: "cybersecurity" (网络安全) and
	// the form's name.
	if doc.Case.Kind != cases.KindIncident && doc.Template == "" {
		printed.Masthead = "网络安全" + doc.Form.ZH
		printed.Title = doc.Case.Title
	}
	// The built-in placeholders are the addressees, date, author, phone, issuing office and number. The loop below adds
	// the signer (签发人).
	values := map[string]string{
		"收件":   addressees(doc),
		"日期":   printed.Date,
		"填报人":  namePerson(doc.Who),
		"电话":   from.Phone,
		"发文机关": printed.Issuer,
		"编号":   doc.Case.Number,
	}
	for _, step := range doc.Approvals {
		who, line := describeApproval(doc, step, trust)
		values["签发人"] = who // the person of the last step counts as the signer
		printed.Signatures = append(printed.Signatures, step.What.ZH+"（"+step.Role.ZH+"）："+line)
	}
	for _, f := range doc.Fields {
		values[f.Name] = f.Value
	}
	// The default template is a "To:" line followed by the form.
	for line := range strings.Lines(cmp.Or(doc.Template, "送：{收件}\n[表格]")) {
		line = strings.TrimSpace(line)
		switch parts := fillLine(line, values); {
		case line == "[表格]":
			printed.Blocks = append(printed.Blocks, formBlock(doc))
		case parts == nil, line == "{发文机关}":
			// skip an empty line, and the issuer, which is printed at the end of every document anyway
		case strings.HasPrefix(line, "# "):
			printed.Title = strings.TrimPrefix(strings.Join(parts, " "), "# ")
		// A Line block spreads its parts from the left edge to the right. A Text block is an ordinary paragraph.
		case columnGap.MatchString(line), doc.Template == "":
			printed.Blocks = append(printed.Blocks, printdoc.Block{Line: parts})
		default:
			printed.Blocks = append(printed.Blocks, printdoc.Block{Text: parts[0]})
		}
	}
	// An investigation report has an unsigned annex, with the attack path and the retests.
	printed.Blocks = append(printed.Blocks, annex(doc)...)
	return printed
}

// fillLine substitutes the placeholders of a line and returns its parts, omitting labels whose value is empty.
func fillLine(line string, values map[string]string) (parts []string) {
	for _, part := range columnGap.Split(line, -1) {
		text := placeholder.ReplaceAllStringFunc(part, func(name string) string {
			return values[strings.Trim(name, "{}")]
		})
		// A part is an empty label if all its placeholders were empty and only text ending in a colon remains.
		hadPlaceholders := text != part
		allValuesEmpty := text == placeholder.ReplaceAllString(part, "")
		emptyLabel := hadPlaceholders && allValuesEmpty && strings.HasSuffix(text, "：")
		if text != "" && !emptyLabel {
			parts = append(parts, text)
		}
	}
	return parts
}

// namePerson returns a person's name in a Chinese document. The operator on the command line has no account.
func namePerson(who cases.Person) string {
	if who.Name == cases.Operator {
		return "命令行"
	}
	return cmp.Or(who.FullName, who.Name)
}

func addressees(doc *cases.Document) string {
	if doc.Case.Kind == cases.KindTicket {
		return doc.Case.Unit.Name
	}
	var names []string
	for _, to := range doc.To {
		if !slices.Contains(names, to.ZH) {
			names = append(names, to.ZH)
		}
	}
	return strings.Join(names, "、")
}

// describeApproval returns the person who performed an approval step, and the line that describes the signature. The
// Chinese texts mean "to be signed" (待签), "signature still owed" (待补签) and "signature invalid" (签名无效).
func describeApproval(doc *cases.Document, step cases.Step, trust assertion.Trust) (who, line string) {
	if step.At.IsZero() {
		return "待签", "待签"
	}
	if step.Offline != nil && step.Signature == nil && !step.Unsigned {
		// Nobody could sign this approval. The note says that it was given on paper (纸质审批) or by telephone (电话审批).
		note := map[string]string{approval.OnPaper: "纸质审批", approval.ByPhone: "电话审批"}[step.Offline.Via]
		who = step.Offline.By + "（" + note + "）"
		return who, strings.TrimSpace(who + " " + step.Offline.Reference)
	}
	if step.Signature == nil {
		// DecidedBy is set if step.Who entered the approval on behalf of another person, whom it names.
		who = cmp.Or(step.DecidedBy, namePerson(step.Who)) + "（待补签）"
		return who, who
	}
	claim, err := Verify(doc, step.Role.EN, step.Signature, trust)
	if err != nil {
		return "签名无效", "签名无效"
	}
	return cmp.Or(claim.Full, claim.Name), claim.Line(stats.Beijing())
}

// Register returns the records of a register as a table.
func Register(r *cases.RecordList) spreadsheet.Table {
	t := spreadsheet.Table{
		Name: r.What.ZH,
		// The columns are the time of entry, the register's fields, a note, the responsible unit, the author, and "yes"
		// (是) if the record was late.
		Columns: slices.Concat([]string{"登记时间"}, r.Fields, []string{"说明", "责任单位", "登记人", "迟"}),
	}
	// The columns for the approval and the tickets come last, and only in a register that has them.
	if r.Approval {
		t.Columns = append(t.Columns, "审批", "审批人")
	}
	hasTickets := slices.ContainsFunc(r.Records, func(record cases.Record) bool { return len(record.Tickets) > 0 })
	if hasTickets {
		t.Columns = append(t.Columns, "工单")
	}
	hasFiles := slices.ContainsFunc(r.Records, func(record cases.Record) bool { return len(record.Files) > 0 })
	if hasFiles {
		t.Columns = append(t.Columns, "附件")
	}
	for _, record := range r.Records {
		row := []string{record.At.In(stats.Beijing()).Format("2006-01-02 15:04")}
		for _, name := range r.Fields {
			row = append(row, record.Fields[name])
		}
		late := ""
		if record.Late {
			late = "是"
		}
		author := namePerson(record.Who)
		row = append(row, record.Text, record.By.ZH, author, late)
		if r.Approval {
			row = append(row, record.ApprovalState().ZH, nameApprover(&record))
		}
		if hasTickets {
			row = append(row, listTickets(record.Tickets))
		}
		if hasFiles {
			row = append(row, listFiles(record.Files))
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func nameApprover(record *cases.Record) string {
	if record.Offline != nil {
		return record.Offline.By
	}
	return namePerson(record.Approver)
}

func listTickets(tickets []cases.RecordTicket) string {
	var names []string
	for _, ticket := range tickets {
		state := "（已办结）"
		if ticket.Open {
			state = "（未办结）"
		}
		names = append(names, ticket.Number+state)
	}
	return strings.Join(names, " ")
}

// FileName returns the name of a record's file in an exported register. The digest tells files of one name apart.
func FileName(f cases.File) string { return f.SM3[:min(8, len(f.SM3))] + "-" + f.Name }

func listFiles(files []cases.File) string {
	var names []string
	for _, f := range files {
		name := FileName(f)
		if !f.StoredHere {
			name += "（本站点未保存原件）"
		}
		names = append(names, name)
	}
	return strings.Join(names, "；")
}
