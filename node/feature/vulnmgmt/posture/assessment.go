package posture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/infra/printdoc"
	"fengsui/node/storage/docstore"
)

const (
	entriesMax = 2000
	// ratingValidity is how long a rating stays current. Each risk must be rated again weekly (M-6.2.2 in
	// docs/requirements.md).
	ratingValidity = 7 * day
	// reportAssetsMax is how many assets a report lists.
	reportAssetsMax = 50
)

// Entry is a risk entered by an assessor, such as a basement that floods or an untested backup. Kind is the category of
// the vulnerability. Factors holds the grades from which the rating is computed. Plan describes the measures by which
// the treatment is carried out.
type Entry struct {
	docstore.Head
	Asset         string `json:"asset" minLength:"1" maxLength:"100"`
	Threat        string `json:"threat" enum:"people,system,environment,nature"`
	Kind          string `json:"kind" enum:"technical,operational,managerial" doc:"of the weakness"`
	Vulnerability string `json:"weakness" minLength:"1" maxLength:"300"`
	// Controls describes the safeguards that are already in place.
	Controls  string       `json:"controls,omitempty" maxLength:"300" doc:"what is in place"`
	Factors   risk.Factors `json:"factors"`
	Treatment string       `json:"treatment" enum:"reduce,avoid,transfer,accept"`
	Plan      string       `json:"plan,omitempty" maxLength:"500"`
	Owner     string       `json:"owner,omitempty" maxLength:"100"`
}

// Rated is an entry with its risk rating. Stale is set if the entry has not been saved within ratingValidity.
type Rated struct {
	Entry  *Entry      `json:"entry"`
	Rating risk.Rating `json:"rating"`
	Stale  bool        `json:"stale,omitempty" doc:"nobody has rated it anew for 7 days"`
}

func (e *Entry) withRating() Rated {
	return Rated{Entry: e, Rating: e.Factors.Rate(), Stale: time.Since(e.Changed) > ratingValidity}
}

// Entries lists this site's entries, highest risk first.
func (svc *Service) Entries() ([]Rated, error) {
	all, err := svc.manualRisks.All()
	list := []Rated{}
	for _, e := range all {
		list = append(list, e.withRating())
	}
	slices.SortFunc(list, func(a, b Rated) int {
		return cmp.Or(b.Rating.Risk.Value-a.Rating.Risk.Value, cmp.Compare(a.Entry.ID, b.Entry.ID))
	})
	return list, err
}

// Save adds a risk, or re-rates an existing one if e has its ID and version.
func (svc *Service) Save(ctx context.Context, e Entry) (Rated, error) {
	// Factors.Controls is the number of grades by which the safeguards lower the vulnerability's severity. Such a
	// reduction must be justified.
	if e.Factors.Controls > 0 && strings.TrimSpace(e.Controls) == "" {
		return Rated{}, docstore.Invalidf("name the controls that mitigate the vulnerability")
	}
	// Version 0 marks a new entry.
	if e.Version == 0 {
		e.ID = docstore.NewID()
	} else if _, err := svc.manualRisks.Get(e.ID); err != nil {
		return Rated{}, err
	}
	if err := svc.cfg.Docs.Commit(ctx, "risk "+e.ID, "rated", svc.manualRisks.Put(&e)); err != nil {
		return Rated{}, err
	}
	saved, err := svc.manualRisks.Get(e.ID)
	if err != nil {
		return Rated{}, err
	}
	return saved.withRating(), nil
}

// Remove deletes an entry.
func (svc *Service) Remove(ctx context.Context, id string) error {
	e, err := svc.manualRisks.Get(id)
	if err != nil {
		return err
	}
	return svc.cfg.Docs.Commit(ctx, "risk "+id, "removed", svc.manualRisks.Remove(e))
}

var (
	// gradesZH names the risk grades 1 to 5 in Chinese, from very low to very high. wordsZH translates the values of
	// Entry.Threat, Entry.Kind and Entry.Treatment.
	gradesZH = [...]string{"很低", "低", "中", "高", "很高"}
	wordsZH  = map[string]string{
		"people":      "人为",
		"system":      "系统",
		"environment": "环境",
		"nature":      "自然",
		"technical":   "技术",
		"operational": "运行",
		"managerial":  "管理",
		"reduce":      "降低",
		"avoid":       "规避",
		"transfer":    "转移",
		"accept":      "接受",
	}
)

// Report builds the risk assessment report (信息安全风险评估报告) for the assets that match f. If f.Scope covers this site, the
// report also includes the assessors' entries whose asset contains f.Text.
func (svc *Service) Report(ctx context.Context, f Filter) (*printdoc.Document, error) {
	f.Offset = 0
	f.Limit = reportAssetsMax
	manualRisks, errEntries := svc.Entries()
	assets, err := svc.Assets(ctx, f)
	if err := errors.Join(errEntries, err); err != nil {
		return nil, err
	}
	// The columns of the table risks are number, asset, vulnerability, value, threat, severity and risk. The columns of
	// the table plan are number, treatment, measure and owner.
	risks := &printdoc.Table{Columns: []string{"序号", "资产", "脆弱性", "价值", "威胁", "严重", "风险"}}
	plan := &printdoc.Table{Columns: []string{"序号", "方式", "措施", "责任"}}
	details := &printdoc.Table{Columns: []string{"序号", "保密性", "完整性", "可用性", "威胁来源", "已有措施的效果", "可能性", "损失"}}
	add := func(asset, description, threat string, factors risk.Factors, treatment, measure, owner string) {
		n := strconv.Itoa(len(risks.Rows) + 1)
		r := factors.Rate()
		details.Rows = append(details.Rows, describeFactors(n, threat, factors))
		risks.Rows = append(risks.Rows, []string{
			n,
			asset,
			description,
			strconv.Itoa(r.Value),
			strconv.Itoa(r.Threat),
			// Weakness is the severity of the vulnerability.
			strconv.Itoa(r.Weakness),
			fmt.Sprint(r.Risk.Value, " ", gradesZH[r.Risk.Grade-1]),
		})
		plan.Rows = append(plan.Rows, []string{n, wordsZH[treatment], cmp.Or(measure, "待定"), cmp.Or(owner, "待定")})
	}
	for _, a := range assets.Rows {
		// Grades start at 1, and an asset with the grade 0 has no rated risk. An asset's risk is always listed as
		// technical (技术).
		if a.Rating.Risk.Grade > 0 {
			advice, err := svc.findAdvice(a.Worst)
			if err != nil {
				return nil, err
			}
			description, treatment, measure := a.riskTreatment(advice)
			add(strings.TrimSpace(a.Name+" "+a.Host), "技术："+description, "people", a.factors, treatment, measure, a.Unit)
		}
	}
	assetRiskCount := len(risks.Rows)
	for _, r := range manualRisks {
		if e := r.Entry; svc.cfg.Covers(f.Scope, svc.cfg.Site) && strings.Contains(e.Asset, f.Text) {
			// assets.Grades counts the risks of each grade, the lowest first. Include this entry in it.
			assets.Grades[r.Rating.Risk.Grade-1]++
			description := fmt.Sprintf("%s：%s（%s威胁；已有措施：%s）", wordsZH[e.Kind], e.Vulnerability, wordsZH[e.Threat],
				cmp.Or(e.Controls, "无"))
			add(e.Asset, description, e.Threat, e.Factors, e.Treatment, e.Plan, e.Owner)
		}
	}
	var gradeCounts []string
	for i, n := range slices.Backward(assets.Grades[:]) {
		gradeCounts = append(gradeCounts, fmt.Sprintf("%s %d 项", gradesZH[i], n))
	}
	// Describe the scope as the site followed by the filters: the search text (f.Text) and the selected risk flag
	// (f.Only). A "!" after the site's code excludes the sites below, and is shown as 本级 (this level only).
	site := cmp.Or(strings.Replace(f.Scope, "!", " 本级", 1), svc.cfg.Name)
	scope := strings.Join(strings.Fields(site+" "+f.Text+" "+f.Only), "，")
	// The sections are the scope, the method, the risk analysis and the treatment plan.
	return &printdoc.Document{
		Marking: "内部资料",
		Issuer:  svc.cfg.Name,
		Date:    printdoc.Date(assets.At),
		Title:   "信息安全风险评估报告",
		Blocks: []printdoc.Block{
			{Heading: "一、评估范围"},
			{Text: fmt.Sprintf("%s：资产 %d 项，另有评估人员登记的风险 %d 项。", scope, assets.Total, len(risks.Rows)-assetRiskCount)},
			{Heading: "二、评估方法"},
			{
				Text: "采用矩阵法，各项均分五级。资产价值取保密性、完整性、可用性中最高的一项；由威胁频率和脆弱性严重程度得出可能性，由资产价值和严重程度得出损失，再由二者得出风险值。无已知脆弱性的资产不评级，但不代表无风险。",
			},
			{Heading: "三、风险分析"},
			{Text: fmt.Sprintf("风险等级为%s。下表列出风险最高的 %d 项资产和登记的风险。", strings.Join(gradeCounts, "、"), assetRiskCount)},
			{Table: risks},
			{Heading: "四、风险处置计划"},
			{Table: plan},
			{Heading: "附件：各项风险的赋值"},
			{Table: details},
		},
	}, nil
}

// describeFactors returns the row that shows how a risk was rated. The controls of a scanned asset are not known.
func describeFactors(number, threat string, f risk.Factors) []string {
	grade := func(n int) string { return gradesZH[min(max(n, 1), len(gradesZH))-1] }
	effect := "未计入"
	if f.Controls > 0 {
		effect = fmt.Sprintf("严重程度降低 %d 级", f.Controls)
	}
	rating := f.Rate()
	return []string{
		number, grade(f.Confidentiality), grade(f.Integrity), grade(f.Availability), wordsZH[threat], effect,
		grade(rating.Likelihood.Grade), grade(rating.Loss.Grade),
	}
}

// findAdvice returns the advice on fixing a vulnerability, which may be nil.
func (svc *Service) findAdvice(row *vulnmgmt.Row) (string, error) {
	if row == nil {
		return "", nil
	}
	advice, err := svc.cfg.Vulnerabilities.ListAdvice([]vulnmgmt.Row{*row})
	if err != nil {
		return "", err
	}
	return advice[0], nil
}

// riskTreatment returns an asset's main risk, the kind of treatment, and the measure to take. The risk and the measure
// are in Chinese, for the report.
//
// An asset's Marks are its risk flags. The flag "fallen" means that it is compromised, which is handled as an incident.
// Otherwise the main risk is Worst, the asset's most urgent vulnerability. An asset that is neither compromised nor
// vulnerable is in the report because it lies on an attack path.
func (a *Asset) riskTreatment(advice string) (description, treatment, measure string) {
	worst := a.Worst
	switch {
	case slices.Contains(a.Marks, "fallen"):
		return "已失陷", "reduce", "按安全事件处置"
	case worst == nil:
		return "位于攻击路径上", "reduce", "修复路径入口的漏洞，收紧访问控制"
	}
	// Number is the vulnerability's CVE, CNVD or CNNVD number.
	description = cmp.Or(worst.Number, worst.TitleZH, worst.Title)
	// The fallback is "fix, then retest".
	measure = cmp.Or(advice, "修复后复测")
	if worst.State == vulnmgmt.Accepted {
		return description, "accept", "接受至 " + printdoc.Date(worst.Until)
	}
	if worst.Ticket != "" {
		measure += "，工单 " + worst.Ticket
	}
	return description, "reduce", measure
}
