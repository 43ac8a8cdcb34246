package notice

import (
	"cmp"
	"strings"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

const officialNumber = `\p{Han}{1,12}[〔\[【（(]20\d\d[〕\]】）)] ?第? ?\d+ ?号`

const organization = `[\p{Han}（）]{2,30}(?:中心|办公室|网信办|委员会|局|厅|总队|支队|大队|平台|部|政府|公司|研究院)`

var (
	vulnerabilityNumber = lazyregexp.New(`(?i)(CVE|CNVD(?:-C)?|CNNVD)[-–—_ ]{1,2}(\d{4}|\d{6})[-–—_] ?(\d{3,8})`)
	// documentNumber matches the forms 网安通〔2027〕3号, 第2027001期 and a field with a code.
	documentNumber = lazyregexp.New(`^(?:` + organization + `\s+)?[（(]?(` + officialNumber + `)|` +
		`(?:公告|通报|预警|通知|文件|^)编号: ?([A-Za-z\d][\w-]{3,40})|((?:20\d\d ?年 ?)?第 ?\d+ ?期)`)
	titleForm   = lazyregexp.New(`关于.+的\p{Han}{1,8}$|(?:通报|通知|公告|提示|预警|报告|函|通告)(?:[（(].*[）)])?$`)
	issuerField = lazyregexp.New(`^(?:发文|发布|通报|编制|报送)(?:单位|机关|机构): ?(` + organization + `)|^来源: ?(` + organization + `)`)
	issuerLine  = lazyregexp.New(`^(` + organization + `)(?:文件|[（(]盖?章[）)])?\s*(?:20\d\d ?年.*日(?:印发)?)?$`)
	// issuerWithNumber matches a letterhead that has the document number in the same line.
	issuerWithNumber = lazyregexp.New(`^(` + organization + `)\s+` + officialNumber + `$`)

	issuerActs = lazyregexp.New(`(?:^|[，。])(?:近期|近日|据)?(` + organization + `)` +
		`(?:[（(][A-Z/]+[）)])?(?:通过\p{Han}+?)?(?:监测|发现|收录|发布)`)
	dateLine = lazyregexp.New(`^(?:20\d\d ?年|二[〇○零]).{1,12}日$`)
	// sharingRule matches words with which a sentence speaks of its own document.
	sharingRule = lazyregexp.New(`[本此该](?:通报|通知|文|件|表|报告|预警|提示|邮件|材料)|以上|上述|请|严禁|不得|禁止|切勿|仅[限供]|注意|★`)
)

// readParticulars finds all that a notice says besides its values.
func readParticulars(lines []line, paragraphs []paragraph) (r Reading) {
	isKnown, hasAnswerDeadline := map[string]bool{}, false
	var actor string
	for i, p := range paragraphs {
		r.TLP = threat.Stricter(r.TLP, FindMark(p.text))
		text := p.text
		if i+1 < len(paragraphs) && strings.HasSuffix(text, "-") {
			text += keepHead(paragraphs[i+1].text, 20)
		}
		if strutil.ContainsAny(strings.ToUpper(text), "CVE", "NVD") {
			for _, m := range vulnerabilityNumber.FindAllStringSubmatch(text, -1) {
				if number := strings.ToUpper(m[1]) + "-" + m[2] + "-" + m[3]; !isKnown[number] {
					isKnown[number] = true
					r.Vulnerabilities = append(r.Vulnerabilities, number)
				}
			}
		}
		d, isOfAnswer := findDeadline(p.text)
		if d.Text != "" && !hasAnswerDeadline && (isOfAnswer || r.Deadline.Text == "") {
			r.Deadline, hasAnswerDeadline = d, isOfAnswer
		}
		if actor == "" && i < headLinesMax && !strutil.IsASCII(p.text) {
			m := issuerActs.FindStringSubmatch(keepHead(p.text, contextBytes))
			if m != nil && !strings.ContainsAny(m[1], "我你贵") {
				actor = m[1]
			}
		}
	}
	var texts []string
	for _, l := range lines {
		if text := strings.Trim(restoreSigns(l.text), "#* "); text != "" && len(text) <= 300 {
			texts = append(texts, text)
		}
	}
	head := texts[:min(len(texts), headLinesMax)]
	r.Title, r.Number = findTitle(head), findNumber(head)
	r.Issuer = cmp.Or(findIssuer(texts), actor)
	return r
}

// headLinesMax is the number of lines in which a title or a document number may stand.
const headLinesMax = 15

func findTitle(head []string) string {
	for i, text := range head {
		for _, key := range []string{"title:", "Subject:", "主题:", "标题:"} {
			if title, ok := strings.CutPrefix(text, key); ok {
				return strings.TrimSpace(title)
			}
		}
		if strings.ContainsAny(text, "。") {
			break
		}
		// A long title is set in two lines.
		if strings.Contains(text, "关于") && !titleForm.MatchString(text) && i+1 < len(head) {
			text += head[i+1]
		}
		if titleForm.MatchString(text) && !strings.Contains(text, "，") {
			return text
		}
	}
	if len(head) > 1 && !isHeaderOfRows(head[0], head[1]) && !HasValue(head[0]) &&
		!strings.ContainsAny(head[0], "。\t") && !strings.HasSuffix(head[0], ":") &&
		findStyle(head[0]) == "" && readWording(head[0]).gap > 0 {
		return head[0]
	}
	return ""
}

// isHeaderOfRows reports whether a line names the columns of the next one, as in a CSV file.
func isHeaderOfRows(text, next string) bool {
	t, ok := readHeader(text)
	return ok && len(t.listValueColumns()) > 0 && HasValue(next) && len(splitCells(next, t.delimiter)) == len(t.columns)
}

func findNumber(head []string) string {
	for _, text := range head {
		if m := documentNumber.FindStringSubmatch(text); m != nil && !strings.Contains(text, "。") {
			return strings.ReplaceAll(m[1]+m[2]+m[3], " ", "")
		}
	}
	return ""
}

// findIssuer looks for a field, for the signature above the date, and for the letterhead.
func findIssuer(texts []string) (letterhead string) {
	for i, text := range texts {
		if strutil.IsASCII(text) {
			continue
		}
		if m := issuerField.FindStringSubmatch(text); m != nil {
			return m[1] + m[2]
		}
		if m := issuerWithNumber.FindStringSubmatch(text); m != nil && i < headLinesMax && letterhead == "" {
			letterhead = m[1]
		}
		m := issuerLine.FindStringSubmatch(text)
		switch {
		case m == nil:
		case strings.HasSuffix(text, "日"), i+1 < len(texts) && dateLine.MatchString(texts[i+1]):
			return m[1]
		case i < 3 && letterhead == "":
			letterhead = m[1]
		}
	}
	return letterhead
}

// FindMark returns the TLP level that a line states, or "". A long sentence that merely tells of internal documents
// states none.
func FindMark(text string) string {
	const markBytesMax = 90
	if strutil.IsASCII(text) || len(text) <= markBytesMax {
		return threat.MarkInText(text)
	}
	tlp := ""
	for sentence := range strings.SplitSeq(text, "。") {
		mark := threat.MarkInText(sentence)
		if mark != "" && (sharingRule.MatchString(sentence) || strings.Contains(strings.ToLower(sentence), "tlp")) {
			tlp = threat.Stricter(tlp, mark)
		}
	}
	return tlp
}
