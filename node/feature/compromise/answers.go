package compromise

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/evidence"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/program"
	"fengsui/node/soc/triage"
)

// AnswerKind names one of the five answers with which a host's story begins.
type AnswerKind string

// Kinds of answers.
const (
	WayIn       AnswerKind = "way_in"
	UsedAccount AnswerKind = "accounts"
	Persistence AnswerKind = "persistence"
	Spread      AnswerKind = "spread"
	FirstStep   AnswerKind = "first_step"
)

var questionNames = map[AnswerKind]Text{
	WayIn:       {ZH: "怎么进来的", EN: "How they came in"},
	UsedAccount: {ZH: "用了哪些账号", EN: "Which accounts they used"},
	Persistence: {ZH: "如何驻留", EN: "How they stay"},
	Spread:      {ZH: "又去了哪里", EN: "Where they went next"},
	FirstStep:   {ZH: "先做什么", EN: "What to do first"},
}

// Answer is the answer to a question, with its evidence.
type Answer struct {
	Question AnswerKind  `json:"question" enum:"way_in,accounts,persistence,spread,first_step"`
	Title    Text        `json:"title" doc:"the question in words"`
	Known    bool        `json:"known" doc:"false if the evidence does not answer it"`
	Text     Text        `json:"text"`
	Groups   []triage.ID `json:"groups,omitempty" doc:"alert groups that show it"`
}

// listAnswers answers the five questions. The groups must be in time order, and the story must have its next steps.
func listAnswers(s *HostStory, groups []storyGroup) []Answer {
	answers := []Answer{
		answerWayIn(s, groups), answerAccounts(groups), answerPersistence(groups), answerSpread(s), answerFirstStep(s),
	}
	for i := range answers {
		a := &answers[i]
		a.Title = questionNames[a.Question]
		a.Known = a.Text != Text{}
		if !a.Known {
			a.Text = Text{ZH: "现有证据未显示", EN: "Not known"}
		}
	}
	return answers
}

// isEvidence reports whether a group counts against the host of the story.
func (g storyGroup) isEvidence() bool { return g.proves != evidence.None }

// waysInByOrigin describes how an intruder has come in whose first command has an origin.
var waysInByOrigin = map[program.Kind]Text{
	program.WebServer:   {ZH: "通过 Web 服务执行了命令", EN: "the web server, which ran commands"},
	program.Database:    {ZH: "通过数据库执行了命令", EN: "the database, which ran commands"},
	program.Application: {ZH: "通过应用服务执行了命令", EN: "an application server, which ran commands"},
	program.Office:      {ZH: "用户打开的文档执行了命令", EN: "a document that a user opened"},
	program.Mail:        {ZH: "用户打开了邮件中的文件", EN: "a file that a user opened from a mail"},
	program.Browser:     {ZH: "用户运行了浏览器下载的文件", EN: "a file that a user ran from the browser"},
	program.Chat:        {ZH: "用户运行了聊天软件收到的文件", EN: "a file that a user ran from a chat"},
}

var sessionNames = map[string]Text{
	"remote_desktop": {ZH: "远程桌面登录", EN: "a Remote Desktop logon"},
	"network":        {ZH: "网络登录", EN: "a network logon"},
	"ssh":            {ZH: "SSH 登录", EN: "an SSH login"},
}

func answerWayIn(s *HostStory, groups []storyGroup) Answer {
	answer := Answer{Question: WayIn}
	entry := s.entryStep()
	for _, g := range groups {
		if !g.isEvidence() || !g.victimIsSelf || g.Context == nil {
			continue
		}
		if text := describeContext(g); text != (Text{}) {
			answer.Text = Text{ZH: text.ZH, EN: "Through " + text.EN}
			// An application may start the same commands by itself.
			if s.Host.Certainty != Compromised {
				answer.Text = Text{ZH: "可能是" + text.ZH, EN: "Possibly through " + text.EN}
			}
			answer.Groups = []triage.ID{g.ID}
			break
		}
	}
	// The session's own logon says more than a step that only has the session's source.
	if entry == nil || len(answer.Groups) > 0 && slices.Contains(entry.Groups, answer.Groups[0]) && len(entry.Groups) == 1 {
		return answer
	}
	attackerAndTitle := entry.Attacker.label() + ": " + entry.Title.EN
	attack := Text{
		ZH: entry.Attacker.label() + " 发起的攻击：" + entry.Title.ZH,
		EN: "An attack from " + attackerAndTitle,
	}
	if entry.Proves == evidence.None {
		attack = Text{ZH: "可能是 " + attack.ZH, EN: "Possibly an attack from " + attackerAndTitle}
	}
	answer.Text = joinSentences(attack, answer.Text)
	answer.Groups = appendNew(answer.Groups, entry.Groups[0])
	return answer
}

// describeContext returns the way in that the origin or the session of a group's process shows, if any. Its English
// follows the word "through".
func describeContext(g storyGroup) Text {
	if way, ok := waysInByOrigin[program.Kind(g.Context.Origin)]; ok {
		return way
	}
	logon, ok := sessionNames[g.Context.SessionKind]
	switch source := g.Context.SessionSource; {
	case ok && source != "":
		return Text{ZH: "来自 " + source + " 的" + logon.ZH, EN: logon.EN + " from " + source}
	case g.Context.Origin == string(program.RemoteExecution):
		return Text{ZH: "其他主机通过远程管理接口执行了命令", EN: "remote management, by which another host ran commands"}
	}
	return Text{}
}

func joinSentences(first, second Text) Text {
	if first == (Text{}) || second == (Text{}) {
		return cmp.Or(first, second)
	}
	return Text{ZH: first.ZH + "；" + second.ZH, EN: first.EN + ". " + second.EN}
}

// listUsedAccounts returns the accounts in the evidence against a host, and the groups that name them. The accounts
// that have no password come last.
func listUsedAccounts(groups []storyGroup) (accounts []string, shownBy []triage.ID) {
	for _, g := range groups {
		if g.isEvidence() && g.Account != "" && !slices.Contains(accounts, g.Account) {
			accounts = append(accounts, g.Account)
			shownBy = appendLimited(shownBy, g.ID, maxStepItems)
		}
	}
	slices.SortStableFunc(accounts, func(a, b string) int {
		return compareTrueFirst(hostmap.HasPassword(a), hostmap.HasPassword(b))
	})
	return accounts, shownBy
}

func answerAccounts(groups []storyGroup) Answer {
	accounts, shownBy := listUsedAccounts(groups)
	return Answer{Question: UsedAccount, Text: joinFirst(accounts), Groups: shownBy}
}

// persistenceTechniques are the techniques of ATT&CK by which an intruder keeps access.
var persistenceTechniques = []string{
	"T1014", "T1037", "T1053", "T1098", "T1136", "T1137", "T1505", "T1543", "T1546", "T1547", "T1554", "T1556", "T1574",
}

// keepsAccess reports whether a group shows a way for an intruder to come back.
func (g storyGroup) keepsAccess() bool {
	techniques := g.techniques()
	isServerCommand := g.Context != nil && program.Kind(g.Context.Origin).IsExposed() && slices.Contains(techniques, "T1505")
	switch {
	case g.Proof.Kind == evidence.Backdoor:
		return true
	// A command shows that a server was driven, but not that a web shell is stored on it. T1548 is an elevation.
	case isServerCommand, g.Proof.Kind == evidence.Exploit, slices.Contains(techniques, "T1548"):
		return false
	}
	return g.Proof.Kind == evidence.WebShell && g.Context == nil || haveCommon(techniques, persistenceTechniques)
}

func answerPersistence(groups []storyGroup) Answer {
	answer := Answer{Question: Persistence}
	var titles []Text
	for _, g := range groups {
		// A remote command takes a service or a task only for a moment.
		if !g.isLinked || !g.victimIsSelf || g.Proof.Kind == evidence.RemoteExecution {
			continue
		}
		if title := titleOf(g.Group); g.keepsAccess() && !slices.Contains(titles, title) {
			titles = append(titles, title)
			answer.Groups = appendLimited(answer.Groups, g.ID, maxStepItems)
		}
	}
	for _, title := range titles[:min(len(titles), maxNamedInAdvice)] {
		answer.Text = joinSentences(answer.Text, title)
	}
	return answer
}

func answerSpread(s *HostStory) Answer {
	answer := Answer{Question: Spread, Text: joinFirst(s.insideTargets())}
	for i := range s.Steps {
		if step := &s.Steps[i]; len(step.insideTargets()) > 0 {
			answer.Groups = appendLimited(answer.Groups, step.Groups[0], maxStepItems)
		}
	}
	return answer
}

func answerFirstStep(s *HostStory) Answer {
	for _, next := range s.Next {
		if !next.Done {
			return Answer{Question: FirstStep, Text: joinSentences(next.Text, next.Note)}
		}
	}
	return Answer{Question: FirstStep, Text: Text{ZH: "没有待办事项", EN: "Nothing remains to be done"}}
}

// techniques returns the group's ATT&CK techniques without their sub-techniques.
func (g storyGroup) techniques() (list []string) {
	for technique := range strings.FieldsSeq(g.Techniques) {
		parent, _, _ := strings.Cut(technique, ".")
		list = appendNew(list, parent)
	}
	return list
}
