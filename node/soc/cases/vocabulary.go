package cases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"fengsui/node/auth/approval"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// These are the built-in kinds of events in a case, such as an incident or a ticket. The emergency plan, which
// prescribes how a site handles cases, defines further kinds.
//
// A user records an event by submitting an Entry. Each comment lists the data that the Entry carries: capitalized names
// are its fields, and the names after "attrs:" are keys of its Attrs. The attribute "event" is the ID of an earlier
// event. A register is a list of records that the plan requires a site to keep, such as a list of experts.
const (
	Noted   = "noted"   // Text; also used for a ticket's conversation
	Decided = "decided" // Text
	Called  = "called"  // Text; attrs: answered. A phone call other than a report
	// Dismissed closes the case. attrs: outcome (false alarm, handed over, withdrawn), reason, receiver
	Dismissed   = "dismissed"
	AlertsAdded = "alerts added" // Groups
	HopAdded    = "hop added"    // Text; attrs: source, target. A step of the attack path
	// attrs: name, duty, office, phone; or register and record, from which these are copied
	MemberJoined = "member joined"
	MemberLeft   = "member left" // attrs: name
	// Text; attrs: owner, until, needs (the prerequisite: a kind of event, or another task's ID)
	TaskAdded        = "task added"
	TaskDone         = "task done"      // attrs: task
	TaskReopened     = "task reopened"  // attrs: task
	Waived           = "waived"         // attrs: duty (the ID of an Obligation), reason. Also the resulting state
	FileWithdrawn    = "file withdrawn" // attrs: sm3 (the file's digest)
	DocumentApproved = "paper approved" // attrs: form, digest
	Signed           = "signed"         // attrs: event. Adds a digital signature to an earlier approval
	ReceiptSigned    = "receipted"      // attrs: event. A person acknowledges receipt of a report
	Corrected        = "corrected"      // attrs: event, reason, and the corrected values (at, level …)
	// attrs: finding, reason. A higher site rules that a report was false or withheld
	ReportFaultFound   = "faulted"
	Reminded           = "reminded"       // To (whom to remind); if empty, all recipients who have not confirmed
	PublicDrafted      = "public drafted" // Text: the draft of a public statement
	PublicCleared      = "public cleared" // approves that draft; must be entered by a person other than its author
	RegisterEntryAdded = "register entry" // Fields; attrs: register, day, month, year, replaces

	UsersWarned = "users warned" // Text, for all people of the incident's unit
	// VulnerabilityAdded adds a vulnerability that must pass its own retest before the incident can close. attrs:
	// vulnerability
	VulnerabilityAdded = "vulnerability added"
	AttackersNamed     = "attackers named" // Text: addresses and networks of an exercise's attacking team
	Summarised         = "summarised"      // Text: the summary of an exercise, or of a period of heightened protection
)

// Events that the program enters by itself.
const (
	opened    = "opened"
	drafted   = "drafted" // a person edited the fields of a form
	fileAdded = "file added"
	delivered = "delivered" // an earlier event, such as a written report, reached this site or its units
	notified  = "notified"  // the program sent an automatic notification
)

// These kinds of events are defined by the plan, but the program also acts on them.
const (
	occurred              = "occurred"
	discovered            = "discovered"
	reported              = "reported"
	verified              = "verified" // an incident was checked, and its severity level set
	graded                = "graded"   // a severity level was assigned
	regraded              = "regraded"
	assessed              = "assessed" // a person's analysis; it also answers verificationRequested
	reviewed              = "reviewed" // a proposal was examined before its approval
	approved              = "approved"
	informed              = "told"     // a role was told of a decision, as a step of an approval chain
	filed                 = "filed"    // a submission for the record, as opposed to a report
	extended              = "extended" // a deadline was extended
	responseStarted       = "response started"
	disposed              = "disposal finished" // the handling of the incident is complete
	systemCleaned         = "system cleaned"
	responseEnded         = "response ended"
	reviewFinished        = "review finished" // the post-incident review is complete; unrelated to reviewed
	noticeSent            = "notice sent"     // a ticket was sent to its unit
	fixed                 = "fixed"
	retestAsked           = "retest asked for"
	retested              = "retested"
	closed                = "closed"
	warningProposed       = "warning proposed"
	warningIssued         = "warning issued"
	warningRaised         = "warning raised"
	warningLowered        = "warning lowered"
	warningCleared        = "warning cleared"
	confirmed             = "confirmed"              // a recipient acknowledged an announcement, such as a warning
	verificationRequested = "verification asked for" // a ticket or warning must be assessed before it is sent
	released              = "information released"   // information was published
)

// builtinEvents holds the Chinese names of the built-in events that users may enter.
var builtinEvents = map[string]string{
	Noted: "添加记录", Decided: "决定", Called: "通话",
	Dismissed: "排除", AlertsAdded: "关联告警", HopAdded: "补充攻击路径", MemberJoined: "加入工作组",
	MemberLeft: "退出工作组", TaskAdded: "添加任务", TaskDone: "完成任务",
	TaskReopened: "重开任务", FileWithdrawn: "撤回文件", DocumentApproved: "签批", Signed: "补签",
	ReceiptSigned: "签收", Corrected: "更正", ReportFaultFound: "认定",
	Reminded: "催办", PublicDrafted: "起草公开信息", PublicCleared: "批准公开", RegisterEntryAdded: "登记",
	UsersWarned: "通知本单位用户", VulnerabilityAdded: "登记漏洞", AttackersNamed: "登记攻击队地址", Summarised: "提交总结",
	Waived: "免除",
}

// builtinTerms holds the Chinese names of the other built-in terms.
var builtinTerms = map[string]string{
	opened: "建档", fileAdded: "添加文件", delivered: "送达", notified: "提醒",
	"false alarm": "误报", "handed over": "已转交", "withdrawn": "已撤回", "false": "谎报", "withheld": "瞒报",
	approval.OnPaper: "纸质", approval.ByPhone: "电话",
}

// Reporting channels that the program distinguishes.
const (
	byPhone   = "phone"
	inWriting = "written"
)

// localize returns a term as a Word, which holds the Chinese text and then the English text. name is the English name
// under which the term is stored. chapter is the section of the plan that defines the term. If the plan has no Chinese
// name for the term, the built-in name is used, or else the English one.
func localize(p *plan.Plan, chapter, name string) Word {
	if zh := p.ChineseName(chapter, name); zh != name {
		return Word{zh, name}
	}
	return Word{cmp.Or(builtinEvents[name], builtinTerms[name], name), name}
}

// NameEvent returns the name of one of the program's own kinds of event.
func NameEvent(kind string) Word { return Word{cmp.Or(builtinEvents[kind], kind), kind} }

// localizeValue is like localize, for the value of an event's attribute. The key may name a fact, which is an input
// that the plan uses to grade an incident.
func localizeValue(p *plan.Plan, key, value string) Word {
	if f, ok := p.Fact(key); ok {
		if f.Kind == plan.FactBool {
			return Word{map[string]string{"true": "是", "false": "否"}[value], value}
		}
		if i := slices.IndexFunc(f.Values, func(w plan.Word) bool { return w.EN == value }); i >= 0 {
			return Word(f.Values[i])
		}
	}
	return localize(p, key, value)
}

var spanUnits = map[plan.Unit]string{
	plan.Minutes:  "分钟",
	plan.Hours:    "小时",
	plan.Days:     "天",
	plan.Workdays: "个工作日",
	plan.Months:   "个月",
	plan.Years:    "年",
}

// localizeSpan formats a length of time in both languages. In English, one unit loses its plural "s".
func localizeSpan(p *plan.Plan, s plan.Span) Word {
	// s.N is 0 for a span without a number. s.Word then holds a term from the plan's chapter "due", such as "at once".
	switch s.N {
	case 0:
		return localize(p, "due", s.Word)
	case 1:
		return Word{"1 " + spanUnits[s.Unit], strings.TrimSuffix(s.String(), "s")}
	}
	return Word{fmt.Sprintf("%d %s", s.N, spanUnits[s.Unit]), s.String()}
}

// localizeCycle formats a recurring span: 每年 for one year, and 每 6 个月 for six months.
func localizeCycle(p *plan.Plan, s plan.Span) Word {
	every := localizeSpan(p, s)
	if s.N == 1 {
		return Word{
			"每" + strings.Replace(spanUnits[s.Unit], "个月", "月", 1),
			"every " + strings.TrimPrefix(every.EN, "1 "),
		}
	}
	return Word{"每 " + every.ZH, "every " + every.EN}
}

// levelOf returns a severity level of the plan with its key and name, or the zero Level if the plan has no such level.
func levelOf(p *plan.Plan, l plan.Level) Level {
	if p.LevelKey(l) == "" {
		return Level{}
	}
	return Level{int(l), p.LevelKey(l), Word(p.Levels.Names[l-1].Word)}
}

func planNameOf(edition *activeplan.Edition) PlanName {
	return PlanName{ID: edition.ID, Name: Word(edition.Name), Version: edition.Version, Digest: edition.Digest}
}

// advise returns the severity level that the plan's grading tables recommend for the given facts. The result also lists
// the facts that decide the level, and the unanswered facts that could raise it.
func advise(p *plan.Plan, tables []plan.Table, facts map[string]string) Advice {
	row := eval.Advise(p, tables, facts)
	if row == nil {
		return Advice{}
	}
	a := Advice{Level: levelOf(p, row.Level), Clause: row.Clause}
	for _, key := range eval.Unanswered(p, tables, facts, row.Level) {
		a.Unanswered = append(a.Unanswered, localize(p, "fact", key))
	}
	// row is the row of the grading table that matched, and row.If holds its conditions.
	for _, c := range row.If {
		fact := localize(p, "fact", c.Key)
		answer := localizeValue(p, c.Key, facts[c.Key])
		a.Because = append(a.Because, Word{fact.ZH + "：" + answer.ZH, fact.EN + ": " + answer.EN})
	}
	return a
}

func wordsOf(list []plan.Word) []Word {
	words := []Word{}
	for _, w := range list {
		words = append(words, Word(w))
	}
	return words
}

// vocabulary lists the terms of a plan from which users can choose. An edition is one version of a plan.
func vocabulary(edition *activeplan.Edition) Vocabulary {
	v := Vocabulary{
		Plan:    planNameOf(edition),
		Events:  wordsOf(edition.Events),
		Classes: []Choice{},
		Facts:   []Choice{},
		Colours: []Word{},
		Forms:   []Choice{},
	}
	for _, c := range edition.Classes {
		// Group consecutive incident classes under their parent class. A class without a parent forms its own group.
		parentClass := Word(cmp.Or(c.Group, c.Word))
		if n := len(v.Classes); n == 0 || v.Classes[n-1].Name != parentClass {
			v.Classes = append(v.Classes, Choice{Name: parentClass})
		}
		last := &v.Classes[len(v.Classes)-1]
		last.Values = append(last.Values, Word(c.Word))
	}
	for _, f := range edition.Facts {
		v.Facts = append(v.Facts, Choice{Word(f.Word), string(f.Kind), wordsOf(f.Values)})
	}
	for i := range edition.Levels.Names {
		v.Levels = append(v.Levels, levelOf(edition.Plan, plan.Level(i+1)))
	}
	// A colour, such as red or blue, is the severity of a warning.
	for _, c := range edition.Warning.Colours {
		v.Colours = append(v.Colours, Word(c.Word))
	}
	// For a role, Kind holds its tier: "here" for this site, "up1" for the site above, and so on.
	for _, r := range edition.Roles {
		v.Roles = append(v.Roles, Choice{Name: Word(r.Word), Kind: r.Tier})
	}
	for _, f := range edition.Forms {
		form := Choice{Name: Word(f.Word), Kind: string(kindOf(&f))}
		for _, field := range f.Fields {
			form.Values = append(form.Values, Word{field.Name, field.Name})
		}
		v.Forms = append(v.Forms, form)
	}
	return v
}

func oneOf[T comparable](v T, list ...T) bool { return slices.Contains(list, v) }
