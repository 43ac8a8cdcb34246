package plan

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// Block and Isolate are the actions that a device can take. Attacker and Target are the parties to whose address an
// action can apply.
const (
	Block   = "block"
	Isolate = "isolate"

	Attacker = "source"
	Target   = "target"
)

// MaxActDuration is the longest that an action lasts. Permanent blocks belong in a block list.
const MaxActDuration = 90 * 24 * time.Hour

// Values of Act.Logs, which indicates whether an action that is triggered by an alert from logs runs at once
// (TrustLogs) or waits for a person to confirm it (ConfirmLogs). If Act.Logs is empty, the action waits only if it
// applies to one of the site's own addresses.
const (
	TrustLogs   = "trust"
	ConfirmLogs = "confirm"
)

// Act is a rule of the emergency plan for a response action that devices carry out. The action is triggered by an
// alert, by a completed procedure step, or manually. The embedded Source cites the rule's basis, such as a clause of a
// regulation.
type Act struct {
	ID     string
	Alert  *AlertSelector
	ByHand bool // no alert triggers the action; the rule sets the limits for manual requests
	// Do is Block or Isolate.
	Do string
	// Whom selects the party whose address is acted on: Attacker or Target.
	Whom string
	// For is how long the action lasts.
	For     time.Duration
	Until   int      // number of the later procedure step that ends the action
	On      []string // names of the devices to use; empty means all that are capable of the action
	Approve []Word   // roles that must approve the action, in order
	Most    int      // maximum number of addresses acted on per hour
	Inside  bool     // also block the site's own addresses
	Logs    string   // TrustLogs, ConfirmLogs or empty; applies only if Approve is empty
	Dry     bool     // dry run: nothing is changed on the device
	Source
}

// AppliesTo reports whether the action applies to the named device.
func (a *Act) AppliesTo(device string) bool { return emptyOrContains(a.On, device) }

// AlertSelector selects the alerts that trigger an action. An empty list accepts any value.
type AlertSelector struct {
	Level                        int // this level or a more severe one; 1 is the most severe
	Count                        int // minimum number of alerts in the group
	Detectors, Rules, Categories []string
}

// RuleAlertOnly is the rule name of the alerts about an indicator that only one other site has reported. Such alerts
// never trigger an automatic action.
const RuleAlertOnly = "intel-unconfirmed"

// Matches reports whether an alert group with these properties triggers the action.
func (a *AlertSelector) Matches(level int, count uint64, detector, rule, category string) bool {
	return rule != RuleAlertOnly && level <= a.Level && count >= uint64(a.Count) &&
		emptyOrContains(a.Detectors, detector) && emptyOrContains(a.Rules, rule) &&
		emptyOrContains(a.Categories, category)
}

func emptyOrContains(list []string, value string) bool {
	return len(list) == 0 || slices.Contains(list, value)
}

// readResponseRules reads the plan's standalone response actions, which the plan file calls linkage rules.
func (r *reader) readResponseRules(n *node) {
	// A rule with the key "rows" stands for one rule per row, and each row inherits the rule's other keys.
	for _, rule := range expandRows(n) {
		var a Act
		// r.sourceHandlers returns the handlers for the keys that cite the rule's basis, such as a clause of a
		// regulation.
		r.readActKeys(rule, &a, append(r.sourceHandlers(rule, &a.Source), []handler{
			{"id", func(n *node) { a.ID = r.text(n) }},
			{"alert", func(n *node) { a.Alert = r.readAlertSelector(n) }},
			{"by_hand", func(n *node) { a.ByHand = r.boolean(n) }},
			{"logs", func(n *node) { a.Logs = r.choice(n, Word{"信任", TrustLogs}, Word{"确认", ConfirmLogs}) }},
		}...))
		// A rule needs an ID, and exactly one of by_hand and alert.
		hasAlert := a.Alert != nil
		hasOneTrigger := a.ByHand != hasAlert
		if a.ID == "" || !hasOneTrigger {
			r.addProblem(rule, "a rule of linkage wants its id, and either alert or by_hand")
		}
		if a.Logs != "" && a.Alert == nil {
			r.addProblem(rule, "logs belongs to a rule with alert")
		}
		r.plan.Linkage = append(r.plan.Linkage, a)
	}
}

// readStepAct reads the response action of the step with the given number in procedure p.
func (r *reader) readStepAct(n *node, p *Procedure, number int) *Act {
	a := &Act{ID: p.ID + "/" + strconv.Itoa(number), Source: Source{Clause: StepClause(p.Clause, number), at: n}}
	// The key until must name a later step of the same procedure.
	readUntil := func(n *node) {
		// p.at is the procedure's node in the syntax tree of the plan file.
		lastStep := len(p.at.get("steps").items())
		a.Until = r.intBetween(n, number+1, lastStep)
	}
	r.readActKeys(n, a, []handler{{"until", readUntil}})
	return a
}

// readActKeys reads the keys that all actions share into a. more holds the handlers for the caller's own keys.
func (r *reader) readActKeys(rule *node, a *Act, more []handler) {
	// By default, an action applies to at most 30 addresses per hour.
	a.Most = 30
	// readMap calls the handlers in this order, so the key "whom" overrides the default that "do" sets.
	r.readMap(rule, "an act", append(more, []handler{
		{"do", func(n *node) {
			a.Do = r.choice(n, Word{"封禁", Block}, Word{"隔离", Isolate})
			defaultParty := map[string]string{Block: Attacker, Isolate: Target}
			a.Whom = defaultParty[a.Do]
		}},
		{"whom", func(n *node) { a.Whom = r.choice(n, Word{"来源", Attacker}, Word{"目标", Target}) }},
		{"for", func(n *node) { a.For = r.duration(n) }},
		{"on", func(n *node) { a.On = r.texts(n) }},
		{"approve", func(n *node) {
			for _, name := range r.readRoleList(n) {
				a.Approve = append(a.Approve, Word{r.plan.ChineseName(namespaceRole, name), name})
			}
		}},
		{"most", func(n *node) { a.Most = r.intBetween(n, 1, 1000) }},
		{"inside", func(n *node) { a.Inside = r.boolean(n) }},
		{"dry", func(n *node) { a.Dry = r.boolean(n) }},
	}...))
	r.requireKeys(rule, "an act", "do", "for")
}

func (r *reader) readAlertSelector(n *node) *AlertSelector {
	a := &AlertSelector{}
	r.readMap(n, "alert", []handler{
		{"level", func(n *node) { a.Level = r.intBetween(n, 1, 4) }},
		{"count", func(n *node) { a.Count = r.intBetween(n, 1, 1_000_000) }},
		{"detector", func(n *node) { a.Detectors = r.texts(n) }},
		{"rule", func(n *node) { a.Rules = r.texts(n) }},
		{"category", func(n *node) { a.Categories = r.texts(n) }},
	})
	r.requireKeys(n, "alert", "level")
	return a
}

// choice reads one of words, written in Chinese or English, and returns its English name.
func (r *reader) choice(n *node, words ...Word) string {
	var names []string
	for _, w := range words {
		if n.text == w.ZH || n.text == w.EN {
			return w.EN
		}
		names = append(names, w.ZH+" ("+w.EN+")")
	}
	r.addProblem(n, "write %s", strings.Join(names, " or "))
	return ""
}

func (r *reader) intBetween(n *node, low, high int) int {
	v, err := strconv.Atoi(n.text)
	if err != nil || v < low || v > high {
		r.addProblem(n, "a number from %d to %d is wanted here", low, high)
	}
	return v
}

var durationPattern = lazyregexp.New(`^([1-9]\d{0,3}) ?(秒|分钟|小时|天)$`)

// duration reads a fixed duration, which does not depend on the calendar.
func (r *reader) duration(n *node) (d time.Duration) {
	if m := durationPattern.FindStringSubmatch(n.text); m != nil {
		count, _ := strconv.Atoi(m[1]) // cannot fail: the pattern allows only up to four digits
		units := map[string]time.Duration{
			"秒":  time.Second,
			"分钟": time.Minute,
			"小时": time.Hour,
			"天":  24 * time.Hour,
		}
		d = time.Duration(count) * units[m[2]]
	}
	if d == 0 || d > MaxActDuration {
		r.addProblem(n, "%q is no time for an act; write 30秒, 20分钟, 24小时, or up to 90天", n.text)
	}
	return d
}
