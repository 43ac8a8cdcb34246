package tree

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"

	"fengsui/cascade/wire"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// listSharedSettings returns the settings by which the leader acts for the whole site. If the nodes differ in one, the
// site behaves differently after an election.
func listSharedSettings(c *config.Config) []*wire.NodeSetting {
	// The nodes may mount one folder at different paths, so only its presence counts.
	presenceOf := func(path string) string {
		if path == "" {
			return ""
		}
		return "set"
	}
	settings := []*wire.NodeSetting{
		{Key: "folders.to_parent", Value: presenceOf(c.Folders.ToParent)},
		{Key: "folders.from_parent", Value: presenceOf(c.Folders.FromParent)},
		{Key: "folders.from_children", Value: presenceOf(c.Folders.FromChildren)},
		{Key: "adopt", Value: strconv.FormatBool(c.Adopt)},
	}
	if c.Folders.ToParent != "" || c.Folders.FromChildren != "" {
		settings = append(settings, &wire.NodeSetting{Key: "folders.silence", Value: c.Folders.Silence.String()})
	}
	return settings
}

// peerSettings remembers the shared settings of the site's other nodes. A node that is down keeps its entry, because it
// may be the only one that has a setting.
type peerSettings struct {
	mu     sync.Mutex
	byNode map[string][]*wire.NodeSetting
}

func (p *peerSettings) record(node string, settings []*wire.NodeSetting) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byNode == nil {
		p.byNode = map[string][]*wire.NodeSetting{}
	}
	p.byNode[node] = settings
}

// keepOnly forgets all but the given nodes, and returns a copy of what remains.
func (p *peerSettings) keepOnly(nodes []string) map[string][]*wire.NodeSetting {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.byNode, func(node string, _ []*wire.NodeSetting) bool { return !slices.Contains(nodes, node) })
	remaining := map[string][]*wire.NodeSetting{}
	maps.Copy(remaining, p.byNode)
	return remaining
}

// checkSettings is the health check that compares the site's nodes.
func (t *Tree) checkSettings(context.Context) (telemetry.State, string) {
	byNode := t.peerSettings.keepOnly(t.OtherNodes())
	byNode[t.Config.Node] = listSharedSettings(t.Config)
	detail := sitehealth.CompareSettings(byNode)
	if detail == "" {
		detail = t.describeUnreadFolders()
	}
	if detail != "" {
		return telemetry.Degraded, detail
	}
	return telemetry.OK, ""
}
