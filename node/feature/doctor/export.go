package doctor

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"strings"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/spreadsheet"
)

//go:embed report.html
var reportTemplate string

// report is a compliance report for the inspector, in one language.
type report struct {
	Language, Title, Note string
	Header                []string
	Sections              []section
}

// section is the table of one standard's clauses. Sum is its one-line summary, from Summarize. Each row is one clause,
// with the columns of report.Header.
type section struct {
	Title, Sum string
	Rows       [][]string
}

// Verdict returns the display text for a state.
func Verdict(state string) api.Wording {
	return map[string]api.Wording{
		api.Met:     wordingf("有证据", "met"),
		api.Unknown: wordingf("需现场核查", "unknown"),
		api.Missing: wordingf("缺失", "MISSING"),
	}[state]
}

// Summarize counts the clauses of a standard by state, and names the unmet clauses that require a certified hardware
// cryptographic module.
func Summarize(s api.Standard) api.Wording {
	states := map[string]int{}
	var hardware []string
	for _, c := range s.Clauses {
		states[c.State]++
		if c.Hardware && c.State == api.Missing {
			hardware = append(hardware, c.Number)
		}
	}
	summary := wordingf("%d 条：%d 条有证据，%d 条缺失，%d 条需现场核查。", "%d clauses: %d met, %d missing, %d to be seen on site.",
		len(s.Clauses), states[api.Met], states[api.Missing], states[api.Unknown])
	if len(hardware) == 0 {
		return summary
	}
	// Both format strings get the same arguments, and each selects the text in its own language by index.
	return wordingf("%[1]s软件密钥无法满足：%[3]s。", "%[2]s Keys in software do not meet: %[3]s.", summary.ZH, summary.EN,
		strings.Join(hardware, "; "))
}

// reportOf builds the report for one standard, or for all if standard is "".
func reportOf(compliance api.Compliance, standard, language string) report {
	r := report{
		Language: language,
		Title:    wordingf("合规自查：%s（%s）", "Self-inspection of %s (%s)", compliance.Name, compliance.Site).In(language),
		Note: wordingf("节点 %s，版本 %s，北京时间 %s。这是系统的自查，不是测评结论；要求为摘要，以标准原文为准。",
			"Node %s, version %s, %s Beijing time. This is the system's own view, not an assessment; demands are given in short.",
			compliance.Node, compliance.Version, formatMinute(compliance.At)).In(language),
		Header: strings.Split(wordingf("条款,要求,结论,证据,整改建议,核对时间",
			"Clause,Requirement,State,Evidence,Remediation,Checked").In(language), ","),
	}
	for _, s := range compliance.Standards {
		if standard != "" && s.ID != standard {
			continue
		}
		table := section{Title: s.Title.In(language) + " " + s.Number, Sum: Summarize(s).In(language)}
		for _, clause := range s.Clauses {
			// A clause has at least one finding. The time of the first is shown as the time of the check.
			var evidence, advice string
			for _, f := range clause.Findings {
				evidence += f.Title.In(language) + ": " + f.Evidence.In(language) + "\n"
				advice += f.Advice.In(language) + "\n"
			}
			table.Rows = append(table.Rows, []string{
				clause.Number, clause.Requirement.In(language), Verdict(clause.State).In(language),
				strings.TrimSpace(evidence), strings.TrimSpace(advice), formatMinute(clause.Findings[0].At),
			})
		}
		r.Sections = append(r.Sections, table)
	}
	return r
}

// write renders the report as HTML if format is "html", and otherwise as CSV.
func (r report) write(to *bytes.Buffer, format string) error {
	if format == "html" {
		t, err := template.New("report").Parse(reportTemplate)
		if err != nil {
			return err
		}
		return t.Execute(to, r)
	}
	rows := [][]string{r.Header}
	for _, s := range r.Sections {
		rows = append(append(rows, []string{s.Title, s.Sum}), s.Rows...)
	}
	// Columns becomes the first line of the file. That line holds the title and the note, and the real headings follow
	// as the first row.
	return spreadsheet.Write(to, spreadsheet.CSV, spreadsheet.Table{Columns: []string{r.Title, r.Note}, Rows: rows})
}

// Export writes the clauses as a file, and signs it with the site's key.
func (d *Doctor) Export(ctx context.Context, r api.ComplianceRequest) (api.ComplianceFile, error) {
	c, err := d.Compliance(ctx)
	if err != nil {
		return api.ComplianceFile{}, err
	}
	var file bytes.Buffer
	if err := reportOf(c, r.Standard, r.Language).write(&file, r.Format); err != nil {
		return api.ComplianceFile{}, fmt.Errorf("write the report: %w", err)
	}
	text, err := sign(file.String(), c.At, d.Signer)
	return api.ComplianceFile{
		// The first 10 characters of the time are the date.
		Name: fmt.Sprintf("compliance-%s-%.10s.%s", c.Site, formatMinute(c.At), r.Format),
		Text: text,
	}, err
}

// The signature is the last line of the report file itself: a comment in HTML, or a cell in CSV.
const (
	signatureLabel  = gmcrypto.Label("fengsui compliance report v1")
	signaturePrefix = "<!-- fengsui SM2 signature "
	signatureSuffix = " -->\n"
)

type signatureBlock struct {
	At        int64    `json:"at"`
	Chain     [][]byte `json:"chain"`
	Signature []byte   `json:"signature"`
}

func (s signatureBlock) signedBytes(text string) []byte {
	return fmt.Appendf(nil, "%d\n%s", s.At, text)
}

func sign(text string, at time.Time, signer journal.Signer) (_ string, err error) {
	s := signatureBlock{At: at.Unix(), Chain: signer.Chain()}
	s.Signature, err = signer.Sign(signatureLabel, s.signedBytes(text))
	if err != nil {
		return "", fmt.Errorf("sign the report: %w", err)
	}
	b, err := json.Marshal(s)
	return text + signaturePrefix + base64.StdEncoding.EncodeToString(b) + signatureSuffix, err
}

// Signature identifies the signer of a report. Root is the fingerprint of the root certificate that came with the
// report. The signature is trustworthy only if Root matches the fingerprint published by the province, the top site of
// the tree.
type Signature struct {
	Site identity.Site        `json:"site"`
	At   time.Time            `json:"at"`
	Root gmcrypto.Fingerprint `json:"root"`
}

// Verify checks an exported report. It needs no node.
func Verify(file string) (Signature, error) {
	signatureStart := strings.LastIndex(file, signaturePrefix)
	if signatureStart < 0 {
		return Signature{}, errors.New("the file has no signature")
	}
	var s signatureBlock
	b, err := base64.StdEncoding.DecodeString(strings.TrimSuffix(file[signatureStart+len(signaturePrefix):],
		signatureSuffix))
	if err != nil || json.Unmarshal(b, &s) != nil || len(s.Chain) == 0 {
		return Signature{}, errors.New("the signature is damaged, or something follows it")
	}
	chain := make([]*identity.Certificate, len(s.Chain))
	for i, der := range s.Chain {
		chain[i], err = identity.ParseDER(der)
		if err != nil {
			return Signature{}, fmt.Errorf("certificate %d of the signature: %w", i+1, err)
		}
	}
	root := chain[len(chain)-1]
	signedAt := time.Unix(s.At, 0)
	peer, err := identity.NewTrust(root).Verify(chain, signedAt)
	if err != nil {
		return Signature{}, fmt.Errorf("the signer's certificates: %w", err)
	}
	err = new(crosscheck.Verifier).Verify(peer, signatureLabel, s.signedBytes(file[:signatureStart]), s.Signature)
	if errors.Is(err, crosscheck.ErrDisagreement) {
		return Signature{}, err
	}
	if peer.Role != identity.RoleSite || err != nil {
		return Signature{}, fmt.Errorf("the file is not what %s has signed", peer.Site)
	}
	return Signature{peer.Site, signedAt, root.Fingerprint()}, nil
}
