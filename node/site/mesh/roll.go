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

// NodesFile has the names and key fingerprints of the site's nodes. A node that has lost its state would else let none of them in, and could not
// get the state back.
const NodesFile = "nodes.json"

func (m *Mesh) keptRoll() (roll enrol.NodeKeys) {
	if b, err := os.ReadFile(filepath.Join(m.Config.Data, NodesFile)); err != nil || json.Unmarshal(b, &roll) != nil {
		return nil
	}
	return roll
}

// recallRoll lets the nodes in that were known before the state was lost. What the state says of a node goes first, as soon as it is back.
func (m *Mesh) recallRoll() {
	if applied, _ := m.State.Applied(); applied == 0 {
		m.Auth.Learn(m.keptRoll())
	}
}

// KeepRoll writes NodesFile if the site's nodes have changed. A failure is tried again at the next call.
func (m *Mesh) KeepRoll(ctx context.Context) {
	changed := func() (enrol.NodeKeys, bool) {
		roll, err := register.NodeKeys(m.Table(schema.TableRegister))
		kept := m.keptRoll()
		return roll, err == nil && (len(roll) > 1 || kept != nil) && !maps.Equal(roll, kept)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if _, due := changed(); !due || m.Cluster.Catchup(ctx) != nil { // a state that is being rebuilt knows too few
		return
	}
	if roll, due := changed(); due {
		b, err := json.Marshal(roll)
		if err == nil {
			err = durable.WriteFile(filepath.Join(m.Config.Data, NodesFile), b, 0o600)
		}
		if err != nil {
			m.Log.Debug("the site's nodes could not be written down", "error", err)
		}
	}
}
