package mesh

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"fengsui/deploy/upgrade"
	"fengsui/federation/durable"
	"fengsui/federation/gossip"
	"fengsui/internal/ability"
)

// LevelFile holds the node's count of starts, and the level of abilities at which it has last seen its site. The count
// makes the file void once a program has run here that did not write it.
const LevelFile = "site-level"

// levelTracker knows the levels of this node and of its site.
type levelTracker struct {
	dir    string
	starts uint64

	mu      sync.Mutex
	own     ability.Level // during a trial, that of the program to which this node may yet be rolled back
	site    ability.Level
	isSaved bool // the file holds site, and was written during this run
}

func loadLevels(dataDir string, starts uint64) *levelTracker {
	k := &levelTracker{dir: dataDir, starts: starts, own: ability.Current, site: ability.Minimum}
	releases, _ := upgrade.In(dataDir).State() // the upgrade module reports an unreadable state
	if trial := releases.Trial; trial != nil {
		k.own = ability.Lowest(k.own, max(ability.Level(trial.PreviousLevel), ability.Minimum))
	}
	text, _ := os.ReadFile(filepath.Join(dataDir, LevelFile)) // without it, an unheard node has the lowest level
	var savedStarts uint64
	var saved ability.Level
	if _, err := fmt.Sscan(string(text), &savedStarts, &saved); err == nil && savedStarts+1 >= starts {
		k.site = max(saved, ability.Minimum)
	}
	return k
}

// evaluate returns the lowest level of this node and all others. A node that has not been heard since this one started
// counts with the site's last level, so that an outage neither raises nor lowers it. A node that is too old takes no
// part, and will have at least the minimum when it does.
func (k *levelTracker) evaluate(otherNodes []string, heard map[string]gossip.Meta) ability.Level {
	k.mu.Lock()
	defer k.mu.Unlock()
	level := k.own
	for _, node := range otherNodes {
		ofNode := k.site
		if meta, isHeard := heard[node]; isHeard {
			ofNode = max(levelOf(meta), ability.Minimum)
		}
		level = ability.Lowest(level, ofNode)
	}
	k.isSaved = k.isSaved && level == k.site
	k.site = level
	if !k.isSaved && len(otherNodes) > 0 { // a site of one node needs no file
		k.isSaved = k.saveLocked() == nil
	}
	return level
}

func (k *levelTracker) saveLocked() error {
	path := filepath.Join(k.dir, LevelFile)
	err := durable.WriteFile(path, fmt.Appendf(nil, "%d %d", k.starts, k.site), 0o600)
	if err != nil {
		_ = os.Remove(path) // its level may be too high, and removing works on a full disk too
	}
	return err
}

func levelOf(meta gossip.Meta) ability.Level { return ability.OfNode(ability.Level(meta.Level)) }

// SiteLevel returns the lowest level of abilities among the site's nodes, running or not.
func (m *Mesh) SiteLevel() ability.Level {
	if len(m.Cluster.Servers()) == 0 {
		return ability.Unknown
	}
	heard := map[string]gossip.Meta{}
	for _, member := range m.Gossip.Members() {
		heard[member.Name] = member.Meta
	}
	return m.levels.evaluate(m.OtherNodes(), heard)
}

// AddLevel returns meta with the level on which the other nodes may rely.
func (m *Mesh) AddLevel(meta gossip.Meta) gossip.Meta {
	m.levels.mu.Lock()
	defer m.levels.mu.Unlock()
	meta.Level = uint8(m.levels.own)
	return meta
}

// EndTrial turns on what the previous release could not follow. Call it once this release has passed its trial.
func (m *Mesh) EndTrial() {
	m.State.AvoidRedo(false)
	m.levels.mu.Lock()
	defer m.levels.mu.Unlock()
	m.levels.own = ability.Current
}
