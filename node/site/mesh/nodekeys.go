package mesh

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"time"

	"fengsui/cascade/register"
	"fengsui/federation/durable"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/schema"
)

// NodesFile holds the names and key fingerprints of the site's nodes, as a copy of the list in the replicated state.
// Without the file, a node that has lost that state would refuse all other nodes, and could not fetch the state from
// them again.
const NodesFile = "nodes.json"

func (m *Mesh) loadNodeKeys() (nodeKeys enrol.NodeKeys) {
	b, err := os.ReadFile(filepath.Join(m.Config.Data, NodesFile))
	if err != nil || json.Unmarshal(b, &nodeKeys) != nil {
		return nil
	}
	return nodeKeys
}

// restoreNodeKeys admits the nodes in NodesFile if the replicated state is empty. The list in the state takes
// precedence as soon as the state is back.
func (m *Mesh) restoreNodeKeys() {
	if applied, _ := m.State.Applied(); applied == 0 {
		m.Auth.Learn(m.loadNodeKeys())
	}
}

// SaveNodeKeys writes NodesFile if the site's nodes have changed. A failure is retried at the next call.
func (m *Mesh) SaveNodeKeys(ctx context.Context) {
	changed := func() (enrol.NodeKeys, bool) {
		nodeKeys, err := register.NodeKeys(m.Table(schema.TableRegister))
		saved := m.loadNodeKeys()
		// A site that has only ever had one node needs no file.
		needsFile := len(nodeKeys) > 1 || saved != nil
		return nodeKeys, err == nil && needsFile && !maps.Equal(nodeKeys, saved)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	// A state that is still being rebuilt lacks nodes. If the list seems to have changed, catch up with the leader
	// first, and then compare again.
	if _, needsSave := changed(); !needsSave || m.Cluster.Catchup(ctx) != nil {
		return
	}
	if nodeKeys, needsSave := changed(); needsSave {
		b, err := json.Marshal(nodeKeys)
		if err == nil {
			err = durable.WriteFile(filepath.Join(m.Config.Data, NodesFile), b, 0o600)
		}
		if err != nil {
			m.Log.Debug("the site's node list could not be saved", "error", err)
		}
	}
}
