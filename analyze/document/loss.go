package document

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/document/table/outline"
	"fengsui/internal/strutil"
)

const (
	lossesMax    = 1000
	lossBytesMax = 200
)

// NotRead is the reason for the loss of a field that no importer read or could parse.
const NotRead = "not read"

// Loss describes one kind of data that was not imported.
type Loss = outline.Loss

// Losses counts losses by kind. Kinds beyond the first thousand are counted as one. The zero value is ready to use.
type Losses struct {
	kinds map[[2]string]Loss
}

// Add counts one loss. The first example of each kind is kept.
func (l *Losses) Add(what, why, example string) {
	l.add(Loss{What: what, Why: why, Count: 1, Example: example})
}

// Merge counts the losses of another report.
func (l *Losses) Merge(others []Loss) {
	for _, loss := range others {
		l.add(loss)
	}
}

func (l *Losses) add(loss Loss) {
	if l.kinds == nil {
		l.kinds = map[[2]string]Loss{}
	}
	key := [2]string{shorten(loss.What), shorten(loss.Why)}
	if _, known := l.kinds[key]; !known && len(l.kinds) >= lossesMax {
		key = [2]string{"others", "too many kinds to list"}
	}
	old := l.kinds[key]
	l.kinds[key] = Loss{What: key[0], Why: key[1], Count: old.Count + loss.Count, Example: cmp.Or(old.Example, shorten(loss.Example))}
}

func shorten(s string) string { return strutil.Shorten(s, lossBytesMax) }

// List returns the losses in a fixed order, with the unread fields last.
func (l *Losses) List() []Loss {
	list := make([]Loss, 0, len(l.kinds))
	for _, loss := range l.kinds {
		list = append(list, loss)
	}
	rank := map[string]int{NotRead: 1}
	slices.SortFunc(list, func(a, b Loss) int {
		return cmp.Or(rank[a.Why]-rank[b.Why], cmp.Compare(a.Why, b.Why), cmp.Compare(a.What, b.What))
	})
	return list
}

// AddUnread counts the values below n that were not read. A subtree that is entirely unread is listed once. It records
// no examples, because scanners write their passwords into their reports.
func (l *Losses) AddUnread(n *Node) { l.unread(n, "") }

// unread does the work of AddUnread for the node n at path. An importer reads a value through a method of its node,
// which sets the node's field read.
func (l *Losses) unread(n *Node, path string) {
	unreadCount, anyRead := 0, false
	n.walk(func(node *Node) {
		anyRead = anyRead || node.read
		if node.isUnread() {
			unreadCount++
		}
	})
	if unreadCount == 0 {
		return
	}
	if !anyRead && path != "" {
		l.add(Loss{What: path, Why: NotRead, Count: unreadCount})
		return
	}
	if n.isUnread() {
		l.Add(cmp.Or(path, "text"), NotRead, "")
	}
	for _, c := range n.children {
		if n.shape == shapeList {
			l.unread(c, path)
		} else {
			l.unread(c, shorten(strings.TrimPrefix(path+"/"+c.Name, "/")))
		}
	}
}

func (n *Node) isUnread() bool { return !n.read && strings.TrimSpace(n.text) != "" }
