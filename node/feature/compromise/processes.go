package compromise

import (
	"cmp"
	"slices"
	"time"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/process"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/privacy"
	"fengsui/node/soc/triage"
)

const (
	maxStoryProcesses = 200
	maxDecodedBytes   = 2000
)

// StoryProcess is a process that has raised an alert, or one of its ancestors.
type StoryProcess struct {
	Depth   int    `json:"depth" doc:"0 if its parent is not known"`
	PID     uint64 `json:"pid"`
	Name    string `json:"name"`
	Command string `json:"command,omitempty"`
	Decoded string `json:"decoded,omitempty" doc:"the command without its encoding and disguises, in lower case"`
	// The other fields are set only for a process that has raised alerts.
	At       time.Time   `json:"at,omitzero" doc:"of its first alert"`
	Level    int         `json:"level,omitempty" doc:"of its most severe alert"`
	Account  string      `json:"account,omitempty"`
	Findings []Text      `json:"findings,omitempty"`
	Groups   []triage.ID `json:"groups,omitempty"`
}

type processNode struct {
	StoryProcess
	parent   *processNode
	children []*processNode
}

type processKey struct {
	pid  uint64
	name string
}

// processTree joins the lineages of alerts. An unknown parent stays unknown, so there may be several roots.
type processTree struct {
	nodes map[processKey]*processNode
	order []*processNode
}

// buildProcessTree returns the processes behind the evidence in a host's own logs. The groups must be in time order.
func buildProcessTree(groups []storyGroup) []StoryProcess {
	tree := processTree{nodes: map[processKey]*processNode{}}
	for _, g := range groups {
		if g.victimIsSelf && g.isLinked && g.Context != nil && len(tree.order)+len(g.Context.Lineage) <= maxStoryProcesses {
			tree.add(g.Group)
		}
	}
	var list []StoryProcess
	for _, node := range tree.order {
		if node.parent == nil {
			list = node.appendTo(list, 0)
		}
	}
	return list
}

func (t *processTree) add(g *triage.Group) {
	var parent *processNode
	for _, text := range g.Context.Lineage {
		node := t.findOrAdd(process.ParseAncestor(text))
		if node.parent == nil && parent != nil && !parent.descendsFrom(node) {
			node.parent = parent
			parent.children = append(parent.children, node)
		}
		parent = node
	}
	if parent == nil {
		return
	}
	last := parent
	last.At = timeutil.Earlier(last.At, g.First)
	last.Level = min(cmp.Or(last.Level, g.Level), g.Level)
	last.Account = cmp.Or(last.Account, g.Account)
	last.Findings = appendLimited(last.Findings, titleOf(g), maxStepItems)
	last.Groups = appendLimited(last.Groups, g.ID, maxStepItems)
}

func (t *processTree) findOrAdd(a process.Ancestor) *processNode {
	key := processKey{a.PID, a.Name}
	node := t.nodes[key]
	if node == nil {
		node = &processNode{StoryProcess: StoryProcess{PID: a.PID, Name: a.Name}}
		t.nodes[key] = node
		t.order = append(t.order, node)
	}
	// A parent's command line is cut sooner than that of the process itself.
	if len(a.Command) > len(node.Command) {
		node.Command = a.Command
	}
	return node
}

// descendsFrom reports whether ancestor is n or one of its ancestors. Reused IDs could otherwise close a circle.
func (n *processNode) descendsFrom(ancestor *processNode) bool {
	for ; n != nil; n = n.parent {
		if n == ancestor {
			return true
		}
	}
	return false
}

func (n *processNode) appendTo(list []StoryProcess, depth int) []StoryProcess {
	n.Depth = depth
	n.Decoded = decodeCommand(n.Name, n.Command)
	list = append(list, n.StoryProcess)
	for _, child := range n.children {
		list = child.appendTo(list, depth+1)
	}
	return list
}

// encodedPayload matches Base64, whose meaning follows at the end of a decoded command.
var encodedPayload = lazyregexp.New(`[a-zA-Z0-9+/]{28,}={0,2}`)

// decodeCommand returns what a disguised command stands for, or "" if it is plain.
func decodeCommand(name, command string) string {
	var script cmdline.Script
	if slices.Contains([]string{"sh", "bash", "dash"}, name) {
		script = cmdline.ParseLinuxLine("" /* executable */, command)
	} else {
		script = cmdline.ParseWindowsLine(command)
	}
	if script.Disguises == 0 {
		return ""
	}
	text := encodedPayload.ReplaceAllString(cmp.Or(script.LoadedText, script.Text), "…")
	// Masking has not seen the secrets inside the encoding.
	return strutil.Shorten(privacy.HideSecrets(text), maxDecodedBytes)
}
