package plan

import (
	"slices"
	"time"
)

// Notify is the section ("chapter") of an emergency plan that defines the recipients and channels of notifications. A
// recipient is a post or a role. A post is a position on the duty roster, such as the officer on duty. A role is
// defined by the plan. Empty fields take the program's defaults.
type Notify struct {
	Channels              []string // for messages without a rule
	Rules                 []NotifyRule
	Ring                  time.Duration // how long an urgent call waits for a confirmation
	Then                  []string      // the posts that are called if nobody confirms, in this order
	QuietFrom, QuietUntil string        // the quiet hours, such as 22:00
	// ClocksBreakQuiet lets notifications about deadlines ("clocks" in a plan) through during the quiet hours.
	ClocksBreakQuiet bool
	// Standing and Emergency list the roles in charge of an incident: Emergency during an emergency response, and
	// Standing at other times.
	Standing, Emergency []string

	// Problems lists the errors in this chapter, except those in text inherited from another plan. An error discards
	// only the value that contains it, because plans written for releases that ignored the chapter must still open.
	Problems Problems
}

// NotifyRule routes the notifications for alerts of some severities, for a stage of a deadline, or for updates to a
// kind of case. For is the kind of message, and Via lists the channels. Source cites the basis of the rule, such as a
// clause of a regulation.
type NotifyRule struct {
	For        string
	Severities []int  // 1 critical to 4 low
	Left       string // time left until the deadline: HalfLeft, NoneLeft, or empty for both
	Posts      []string
	Roles      []string
	Via        []string
	Ticket     time.Duration // delay after which unclaimed alerts become a ticket
	Source
}

// Terms of the notify chapter that the program looks for.
const (
	ForAlert    = "alert"
	ForDeadline = "clock"
	HalfLeft    = "half"
	NoneLeft    = "none"
	ViaInbox    = "inbox"
	ViaChat     = "instant message"

	postOwner  = "handler"     // always notified
	postParent = "parent duty" // the site above calls its own duty room
)

// Each Word pairs a Chinese term, which is displayed, with the English name that is stored.
var (
	notifyKinds = []Word{
		{"告警", ForAlert}, {"时限", ForDeadline}, {"事件", "incident"}, {"预警", "warning"}, {"工单", "ticket"},
	}
	notifyChannels = []Word{
		{"平台", ViaInbox}, {"短信", "sms"}, {"邮件", "mail"}, {"即时通讯", ViaChat}, {"接口", "webhook"}, {"文件", "file"},
	}
	notifyPosts = []Word{
		{"值班人员", "officer"},
		{"分析员", "analyst"},
		{"备班", "backup"},
		{"带班领导", "leader"},
		{"经办人", postOwner},
		{"上一级值班", postParent},
	}
	severities = []Word{{"危急", "critical"}, {"高危", "high"}, {"中危", "medium"}, {"低危", "low"}}
)

// MatchingRules returns the rules for a kind of message. severity applies to alerts, and left is the stage of a
// deadline.
func (n *Notify) MatchingRules(kind string, severity int, left string) []NotifyRule {
	return slices.DeleteFunc(slices.Clone(n.Rules), func(r NotifyRule) bool {
		severityMatches := r.Severities == nil || slices.Contains(r.Severities, severity)
		stageMatches := r.Left == "" || r.Left == left
		matches := r.For == kind && severityMatches && stageMatches
		return !matches
	})
}

// notify reads the notify chapter. It uses a separate reader, so that the chapter's problems do not make the plan
// invalid.
func (r *reader) notify(n *node) {
	chapterReader := &reader{plan: r.plan}
	out := &r.plan.Notify
	chapterReader.readMap(n, "notify", []handler{
		{"channels", func(n *node) { out.Channels = chapterReader.choices(n, notifyChannels) }},
		{"rules", func(n *node) {
			// A rule with the key "rows" stands for one rule for each row, which inherits the rule's other keys.
			for _, rule := range expandRows(n) {
				out.Rules = append(out.Rules, chapterReader.notifyRule(rule))
			}
		}},
		{"unanswered", func(n *node) {
			// sourceHandlers adds the keys that cite the basis of a rule, such as a clause of a regulation. Their
			// values are discarded here.
			chapterReader.readMap(n, "unanswered", append(chapterReader.sourceHandlers(n, &Source{}), []handler{
				{"ring", func(n *node) { out.Ring = chapterReader.duration(n) }},
				{"then", func(n *node) { out.Then = dutyPosts(chapterReader.choices(n, notifyPosts)) }},
			}...))
		}},
		{"quiet", func(n *node) {
			chapterReader.readMap(n, "quiet", []handler{
				{"from", func(n *node) { out.QuietFrom = chapterReader.timeOfDay(n) }},
				{"until", func(n *node) { out.QuietUntil = chapterReader.timeOfDay(n) }},
				{"except", func(n *node) {
					// The plan may also list the two highest severities as exceptions. Such alerts are urgent and
					// always pass the quiet hours, so only the exception for deadlines is recorded.
					allowed := []Word{severities[0], severities[1], {"时限", ForDeadline}}
					out.ClocksBreakQuiet = slices.Contains(chapterReader.choices(n, allowed), ForDeadline)
				}},
			})
			chapterReader.requireKeys(n, "quiet", "from", "until")
		}},
		{"standing", func(n *node) { out.Standing = uniqueNonEmpty(chapterReader.readRoleList(n)) }},
		{"emergency", func(n *node) { out.Emergency = uniqueNonEmpty(chapterReader.readRoleList(n)) }},
	})
	// A plan may inherit this chapter without the roles that it names, so problems in inherited text are dropped.
	out.Problems = slices.DeleteFunc(sortProblems(chapterReader.problems), func(p Problem) bool {
		return p.File != r.plan.root.file
	})
}

func (r *reader) notifyRule(n *node) (rule NotifyRule) {
	problemsBefore := len(r.problems)
	r.readMap(n, "a rule of notify", append(r.sourceHandlers(n, &rule.Source), []handler{
		{"id", func(*node) {}}, // allowed, but not stored
		{"for", func(n *node) { rule.For = r.choice(n, notifyKinds...) }},
		{"severity", func(n *node) {
			// A severity's number is its position in the list severities, counted from 1.
			for _, name := range r.choices(n, severities) {
				rule.Severities = append(rule.Severities,
					1+slices.IndexFunc(severities, func(w Word) bool { return w.EN == name }))
			}
		}},
		{"left", func(n *node) { rule.Left = r.choice(n, Word{"一半", HalfLeft}, Word{"0分钟", NoneLeft}) }},
		{"to", func(n *node) {
			for _, item := range n.items() {
				// A name that is both a role and a post means the post.
				role, isRole := r.plan.Role(item.text)
				isPost := slices.ContainsFunc(notifyPosts, func(w Word) bool { return w.ZH == role.ZH })
				if isRole && !isPost {
					rule.Roles = append(rule.Roles, role.EN)
				} else {
					rule.Posts = append(rule.Posts, dutyPosts(r.choices(item, notifyPosts))...)
				}
			}
		}},
		{"via", func(n *node) { rule.Via = r.choices(n, notifyChannels) }},
		{"ticket", func(n *node) { rule.Ticket = r.duration(n) }},
	}...))
	r.requireKeys(n, "a rule of notify", "for")
	// The keys severity and ticket apply only to alerts, left applies only to deadlines, and ticket requires severity.
	misplacedAlertKey := (rule.Severities != nil || rule.Ticket != 0) && rule.For != ForAlert
	misplacedDeadlineKey := rule.Left != "" && rule.For != ForDeadline
	ticketLacksSeverity := rule.Ticket != 0 && rule.Severities == nil
	if misplacedAlertKey || misplacedDeadlineKey || ticketLacksSeverity {
		r.addProblem(n, "severity belongs to a rule for 告警, ticket to one with severity, and left to one for 时限")
	}
	// a partly read rule would match more than intended, whereas the zero rule matches nothing
	if len(r.problems) > problemsBefore {
		return NotifyRule{}
	}
	return rule
}

// choices reads a list of terms, and drops those that are not among words.
func (r *reader) choices(n *node, words []Word) (all []string) {
	for _, item := range n.items() {
		all = append(all, r.choice(item, words...))
	}
	return uniqueNonEmpty(all)
}

// uniqueNonEmpty returns names without empty and repeated entries.
func uniqueNonEmpty(names []string) (all []string) {
	for _, name := range names {
		if name != "" && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// dutyPosts returns names without postOwner and postParent, which need no rule to be notified.
func dutyPosts(names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return name == postOwner || name == postParent })
}

func (r *reader) timeOfDay(n *node) string {
	if _, err := time.Parse("15:04", n.text); err != nil {
		r.addProblem(n, "%q is no time of day; write \"22:00\"", n.text)
		return ""
	}
	return n.text
}
