package notices

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/printdoc"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
)

const (
	// signerRole is the role of the plan that signs what leaves the centre. While it is vacant, any staff may sign.
	signerRole = "notice approver"
	// maxPrintedHits keeps the reply readable. The record has them all.
	maxPrintedHits = 1000
)

// Reply is a signed reply (反馈).
type Reply struct {
	At         time.Time `json:"at"`
	Signer     string    `json:"signer" doc:"as printed"`
	SM3        string    `json:"sm3" doc:"of the Word file, which the record holds"`
	Addressee  string    `json:"to,omitempty" doc:"as the signer gave it"`
	IsOutdated bool      `json:"outdated,omitempty" doc:"a fact that it states has changed since"`
}

// SignRequest signs the reply as it stands.
type SignRequest struct {
	Addressee string                    `json:"to,omitempty" maxLength:"100" doc:"default: that of the last reply, or the notice's issuer"`
	Findings  string                    `json:"findings,omitempty" maxLength:"64" doc:"as the signer saw them"`
	Approval  *approval.OfflineApproval `json:"approval,omitempty" doc:"instead of the caller's signature"`
}

// PrintReply returns the reply as a Word file. That is the latest signed one, unless there is none or isDraft is set.
func (svc *Service) PrintReply(ctx context.Context, who cases.Caller, number string, isDraft bool) (name string, file []byte, _ error) {
	v, err := svc.View(ctx, who, number)
	if err != nil {
		return "", nil, err
	}
	if v.Reply != nil && !isDraft {
		signed, err := svc.cfg.Cases.File(ctx, who, number, v.Reply.SM3)
		return signed.Name, signed.Content, err
	}
	doc, err := svc.draftReply(&v, "")
	if err != nil {
		return "", nil, err
	}
	doc.Draft = true
	file, err = doc.Print(printdoc.DOCX)
	return v.Number + " 反馈（草稿）.docx", file, err
}

// SignReply signs the reply, and keeps the file in the record.
func (svc *Service) SignReply(ctx context.Context, who cases.Caller, number string, in SignRequest) (View, error) {
	v, err := svc.View(ctx, who, number)
	if err != nil {
		return View{}, err
	}
	addressee := cleanLine(in.Addressee, 100)
	if v.Reply != nil {
		addressee = cmp.Or(addressee, v.Reply.Addressee)
	}
	doc, err := svc.draftReply(&v, addressee)
	if err != nil {
		return View{}, err
	}
	if in.Findings != "" && in.Findings != v.Findings {
		return View{}, api.Problemf(api.CodeConflict, "look at them again", "the findings have changed; nothing was signed")
	}
	reply := &signedReply{Reply: Reply{At: time.Now().UTC(), Addressee: addressee}, Findings: v.Findings}
	if err := svc.sign(ctx, who, doc, in.Approval, reply); err != nil {
		return View{}, err
	}
	doc.Signatures = []string{"签发：" + reply.Signer}
	file, err := doc.Print(printdoc.DOCX)
	if err != nil {
		return View{}, err
	}
	reply.SM3 = fmt.Sprintf("%x", gmcrypto.SM3(file))
	change := cases.NoticeChange{File: &cases.Upload{Name: v.Number + " 反馈.docx", Content: file}, IsReply: true}
	if err := svc.addEntries(ctx, who, number, change, entry{Reply: reply}); err != nil {
		return View{}, err
	}
	if in.Approval != nil && svc.cfg.Cases.AuditApproval != nil {
		svc.cfg.Cases.AuditApproval(ctx, v.Number, *in.Approval)
	}
	return svc.View(ctx, who, number)
}

func (svc *Service) sign(
	ctx context.Context, who cases.Caller, doc *printdoc.Document, given *approval.OfflineApproval, reply *signedReply,
) error {
	switch {
	case given != nil:
		if err := given.Normalize(reply.At, who.Name, who.FullName); err != nil {
			return badRequestf("", "%v", err)
		}
		via := map[string]string{approval.OnPaper: "纸质审批", approval.ByPhone: "电话审批"}[given.Via]
		reply.Signer = strings.TrimSpace(fmt.Sprintf("%s（%s） %s", given.By, via, given.Reference))
		return nil
	case !who.CanSign:
		return api.Problemf(api.CodeRefused, "sign in the console, or record an approval that was given on paper or by telephone",
			"only a person who has logged in can sign the reply")
	case svc.cfg.Cases.Directory.HasHolder(signerRole) && !slices.Contains(who.Roles, signerRole):
		return api.Problemf(api.CodeRefused, "", "the reply is signed by the site's notice approver")
	}
	signed, err := svc.cfg.Sign(ctx, signature.Statement{Case: doc.Number, Subject: "reply to a notice", Document: doc.Digest()})
	if err != nil {
		return err
	}
	reply.Signature = signed
	reply.Signer = signed.Line(chinatime.Zone())
	return nil
}

func (svc *Service) draftReply(v *View, addressee string) (*printdoc.Document, error) {
	if v.Act == nil {
		return nil, api.Problemf(api.CodeRefused, "", "nothing has been done about this notice yet, so there is no reply")
	}
	sites, err := svc.cfg.ListSites()
	if err != nil {
		return nil, err
	}
	w := &replyWriter{View: v, names: map[identity.Site]string{}}
	for _, site := range sites {
		w.names[identity.Site(site.Site)] = site.Name
	}
	if addressee = cmp.Or(addressee, v.Issuer); addressee != "" {
		w.blocks = append(w.blocks, printdoc.Block{Line: []string{addressee + "："}})
	}
	w.writeIntroduction()
	w.writeFacts()
	return &printdoc.Document{
		Title: "关于《" + v.Title + "》的排查处置情况反馈", Number: v.Number,
		Issuer: w.nameSite(svc.cfg.Cases.Log.Site), Date: printdoc.Date(time.Now()), Blocks: w.blocks,
	}, nil
}

// replyWriter lays out the reply, which is always in Chinese.
type replyWriter struct {
	*View
	names    map[identity.Site]string
	blocks   []printdoc.Block
	sections int
}

// writeFacts writes all of the reply but its addressee and its date.
func (w *replyWriter) writeFacts() {
	w.writeFindings()
	w.writeMeasures()
	w.writeVulnerabilities()
	w.writeOpenPoints()
	w.writeValues()
}

// hashFacts returns a digest of the text of the reply, so that it covers every fact that the reply states. It leaves out
// the days that sites hold after the act, which grow with time alone.
func (v *View) hashFacts() string {
	if v.Act == nil {
		return ""
	}
	fixed := *v
	fixed.Sites = slices.Clone(v.Sites)
	lastDay := beijing.Format(v.Act.At, time.DateOnly)
	for i := range fixed.Sites {
		s := &fixed.Sites[i]
		s.Traffic, s.Logs = cutDays(s.Traffic, lastDay), cutDays(s.Logs, lastDay)
		s.Days = len(listDays(s.Traffic, s.Logs))
	}
	w := &replyWriter{View: &fixed}
	w.writeFacts()
	text, _ := json.Marshal(w.blocks) // they hold only texts, numbers and truth values
	return fmt.Sprintf("%.16x", gmcrypto.SM3(text))
}

// cutDays returns the days up to last.
func cutDays(ranges []DayRange, last string) (kept []DayRange) {
	for _, r := range ranges {
		if r.From <= last {
			kept = append(kept, DayRange{From: r.From, To: min(r.To, last)})
		}
	}
	return kept
}

func (w *replyWriter) nameSite(code identity.Site) string {
	return cmp.Or(w.names[code], code.String())
}

func (w *replyWriter) addHeading(title string) {
	w.blocks = append(w.blocks, printdoc.Block{Heading: string([]rune("一二三四五六")[w.sections]) + "、" + title})
	w.sections++
}

func (w *replyWriter) addText(format string, args ...any) {
	w.blocks = append(w.blocks, printdoc.Block{Text: fmt.Sprintf(format, args...)})
}

func (w *replyWriter) addTable(table *printdoc.Table) {
	if len(table.Rows) > 0 {
		w.blocks = append(w.blocks, printdoc.Block{Table: table})
	}
}

func (w *replyWriter) countValues(isWanted func(*Value) bool) (n int) {
	for i := range w.Values {
		if w.Values[i].IsTicked && isWanted(&w.Values[i]) {
			n++
		}
	}
	return n
}

func (w *replyWriter) listSiteNames(isWanted func(*Site) bool) (names []string) {
	for i := range w.Sites {
		if isWanted(&w.Sites[i]) {
			names = append(names, w.Sites[i].Name)
		}
	}
	return names
}

func (w *replyWriter) writeIntroduction() {
	number := ""
	if w.DocumentNumber != "" {
		number = "（" + w.DocumentNumber + "）"
	}
	w.addText("《%s》%s收悉。现将截至 %s 的排查处置情况反馈如下。", w.Title, number, beijing.FormatMinute(time.Now(), ""))
}

func (w *replyWriter) writeFindings() {
	if len(w.Sites) == 0 {
		return
	}
	w.addHeading("排查情况")
	var parts []string
	for _, kind := range []struct {
		state State
		words string
	}{
		{Found, "有主机命中"},
		{Clear, "在所存记录中未发现"},
		{NoData, "没有记录"},
		{Partial, "仅排查了部分记录"},
		{Waiting, "未应答"},
		{NotSearched, "无法排查"},
	} {
		if n := len(w.listSiteNames(func(s *Site) bool { return s.State == kind.state })); n > 0 {
			parts = append(parts, fmt.Sprintf("%d 个%s", n, kind.words))
		}
	}
	period, days := "所存的全部", "各站点实际保存记录的日期"
	if w.Act.Days > 0 {
		period, days = " "+printdoc.Date(w.Act.Since)+"以来的", "各站点在此期间有记录的日期"
	}
	w.addText("我单位按通报中的 %d 项威胁指标，回查了%s流量和日志记录。%d 个站点中，%s。%s见下表。",
		w.countValues(func(v *Value) bool { return v.CanSearch }), period, len(w.Sites), strings.Join(parts, "，"), days)
	table := &printdoc.Table{Caption: "各站点排查结果", Columns: []string{"站点", "所存记录", "排查结果"}}
	for i := range w.Sites {
		s := &w.Sites[i]
		var held []string
		if len(s.Traffic) > 0 {
			held = append(held, "流量 "+FormatDays(s.Traffic, "至", "、"))
		}
		if len(s.Logs) > 0 {
			held = append(held, "日志 "+FormatDays(s.Logs, "至", "、"))
		}
		outcome := []string{s.DescribeState().ZH}
		for _, omission := range s.Omissions {
			outcome = append(outcome, DescribeOmission(omission).ZH)
		}
		table.Rows = append(table.Rows, []string{s.Name, cmp.Or(strings.Join(held, "；"), "—"), strings.Join(outcome, "；")})
	}
	w.addTable(table)
	w.writeHits()
}

// FormatDays returns the ranges on one line.
func FormatDays(ranges []DayRange, to, and string) string {
	var texts []string
	for _, r := range ranges {
		if r.From == r.To {
			texts = append(texts, r.From)
		} else {
			texts = append(texts, r.From+" "+to+" "+r.To)
		}
	}
	return strings.Join(texts, and)
}

func (w *replyWriter) writeHits() {
	table := &printdoc.Table{Caption: "命中的主机", Columns: []string{"站点", "主机", "威胁指标", "首次出现"}}
	total := 0
	for _, s := range w.Sites {
		for _, h := range groupByHost(s.Site, s.Hits) {
			for _, hit := range h.hits {
				value := cmp.Or(hit.Met, w.Values[hit.Value].Value)
				if hit.IsInbound {
					value += "（由其发起）"
				}
				if total++; total <= maxPrintedHits {
					table.Rows = append(table.Rows, []string{s.Name, h.labelAt(hit), value, beijing.FormatMinute(hit.First, "—")})
				}
			}
		}
	}
	w.addTable(table)
	if total > maxPrintedHits {
		w.addText("命中记录共 %d 条，上表列出前 %d 条。", total, maxPrintedHits)
	}
}

func (w *replyWriter) writeMeasures() {
	if w.countValues(func(*Value) bool { return true })+len(w.Orders) == 0 {
		return
	}
	w.addHeading("处置情况")
	for _, o := range w.Orders {
		if o.Outcome.State == blockstate.OutcomeEnded {
			w.addText("此前下达的封禁指令已结束。")
			continue
		}
		w.addText("已下达指令，封禁 %d 个地址或网段至 %s，目前状态：%s。", o.Targets, beijing.FormatMinute(o.Until, ""), o.Outcome.Describe().ZH)
	}
	if len(w.Orders) == 0 {
		w.addText("未下达封禁指令。")
	}
	if n := w.countValues(func(v *Value) bool { return v.IsWatched }); n > 0 {
		w.addText("%d 项威胁指标已纳入持续监测。", n)
	}
	table := &printdoc.Table{Caption: "各站点处置情况", Columns: []string{"站点", "封禁", "主机处置", "站点说明"}}
	for _, s := range w.Sites {
		block := "—"
		if s.Block != nil {
			block = s.Block.Describe().ZH
		}
		var remarks []string
		for _, t := range s.Tickets {
			if t.Text != "" {
				remarks = append(remarks, cleanLine(t.Text, 500))
			}
		}
		if s.Block != nil || len(s.Outcomes) > 0 {
			work := cmp.Or(countOutcomes(s.Outcomes).ZH, "—")
			table.Rows = append(table.Rows, []string{s.Name, block, work, cmp.Or(strings.Join(remarks, "；"), "—")})
		}
	}
	w.addTable(table)
	w.writeOutcomes()
}

func (w *replyWriter) writeOutcomes() {
	table := &printdoc.Table{Caption: "命中主机的处置结果", Columns: []string{"站点", "主机", "结果"}}
	for i := range w.Sites {
		for _, h := range w.Sites[i].Outcomes {
			table.Rows = append(table.Rows, []string{w.Sites[i].Name, h.Label(), h.Text.ZH})
		}
	}
	total := len(table.Rows)
	table.Rows = table.Rows[:min(total, maxPrintedHits)]
	w.addTable(table)
	if total > maxPrintedHits {
		w.addText("命中主机共 %d 台，上表列出前 %d 台。", total, maxPrintedHits)
	}
}

func (w *replyWriter) writeVulnerabilities() {
	if len(w.Vulnerabilities) == 0 {
		return
	}
	w.addHeading("漏洞情况")
	w.addText("以下依据平台现有的漏洞记录。未经扫描或未上报的资产不在其中，没有记录不表示不受影响。")
	table := &printdoc.Table{Caption: "已知存在漏洞的资产", Columns: []string{"漏洞", "站点", "资产"}}
	for _, vulnerability := range w.Vulnerabilities {
		if vulnerability.Hosts == 0 {
			table.Rows = append(table.Rows, []string{vulnerability.Number, "—", "没有记录"})
		}
		for _, a := range vulnerability.Assets {
			asset := cleanLine(a.Host+" "+a.Name+" "+a.Unit, 200)
			if a.IsPotential {
				asset += "（按版本推断）"
			}
			table.Rows = append(table.Rows, []string{vulnerability.Number, w.nameSite(a.Site), asset})
		}
		if more := vulnerability.Hosts - len(vulnerability.Assets); more > 0 {
			table.Rows = append(table.Rows, []string{vulnerability.Number, "—", fmt.Sprintf("另有 %d 台", more)})
		}
	}
	w.addTable(table)
}

// listOpenPoints returns all that the reply must name as not done.
func (w *replyWriter) listOpenPoints() (points []OpenPoint) {
	add := func(id, zh, en string, isWanted func(*Site) bool) {
		if names := w.listSiteNames(isWanted); len(names) > 0 {
			text := api.Wording{ZH: fmt.Sprintf(zh, strings.Join(names, "、")), EN: fmt.Sprintf(en, strings.Join(names, ", "))}
			points = append(points, OpenPoint{id, text})
		}
	}
	add("waiting", "%s未应答，尚未排查。", "Not answered, and not searched: %s.", func(s *Site) bool { return s.State == Waiting })
	add("partial", "%s仅排查了部分记录。", "Searched in part: %s.",
		func(s *Site) bool { return s.State == Partial || s.State == Found && !s.IsWhole })
	add("no_data", "%s没有可供回查的记录，须另行核实。", "No events to search: %s.",
		func(s *Site) bool { return s.State == NoData || s.State == NotSearched })
	add("unlisted", "%s还有未列出的命中，须另行核实。", "More hits than are listed: %s.", func(s *Site) bool { return s.IsLowerBound })
	points = slices.Concat(points, w.listOpenHosts(), w.listOpenBlocks())
	if n := w.countValues(func(v *Value) bool { return !v.CanSearch }); n > 0 {
		text := api.Wordingf("有 %d 项威胁指标无法在记录中回查。", "Values that stored events cannot show: %d.", n)
		points = append(points, OpenPoint{"unsearchable", text})
	}
	if w.Warning != "" {
		text := api.Wording{ZH: "通报文件有部分内容未能读取，其中的威胁指标未排查。", EN: "A part of the notice was not read."}
		points = append(points, OpenPoint{"unread", text})
	}
	return points
}

func (w *replyWriter) writeOpenPoints() {
	var lines []string
	for _, point := range w.listOpenPoints() {
		lines = append(lines, point.Text.ZH)
	}
	if len(lines) > 0 {
		w.addHeading("尚未完成的事项")
		w.addText("%s", strings.Join(lines, "\n"))
	}
}

func (w *replyWriter) writeValues() {
	table := &printdoc.Table{Caption: "附表：通报中的威胁指标", Columns: []string{"威胁指标", "说明"}}
	for _, v := range w.Values {
		note := "列入回查"
		switch {
		case !v.IsTicked && v.Reason != "": // the notice does not present it as an indicator
			continue
		case !v.IsTicked:
			note = "未回查"
		case !v.CanSearch:
			note = "无法回查"
		case slices.ContainsFunc(w.Sites, func(s Site) bool { return s.lacksDigest(v.Kind) }):
			note = "部分记录未计算此类摘要，无法回查"
		}
		table.Rows = append(table.Rows, []string{cleanLine(v.Value, 300), note})
	}
	w.addTable(table)
}
