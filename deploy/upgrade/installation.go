package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"fengsui/federation/durable"
)

// installationFile is apart from the state, because earlier releases rewrite that without the fields they do not know.
const installationFile = "installation.json"

// Installation records when a machine got its installed program, so that orders from before then can be told apart.
type Installation struct {
	Program string    `json:"program"`        // version of the installed program
	Since   time.Time `json:"since,omitzero"` // its first start on this data; zero if that is not known
	// OldOrders has, for each issuing site, the order that is known to be from before Since, whatever the clocks say.
	OldOrders map[string]int64 `json:"old_orders,omitempty"`
}

// Installation reads the record. A missing or damaged one is returned empty: it is then made again, as after a
// reinstallation.
func (d Dir) Installation() (Installation, error) {
	data, err := os.ReadFile(d.Path(installationFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Installation{}, fmt.Errorf("read when the program was installed: %w", err)
	}
	var record Installation
	if json.Unmarshal(data, &record) != nil {
		record = Installation{}
	}
	return record, nil
}

// SaveInstallation replaces the record.
func (d Dir) SaveInstallation(record Installation) error {
	data, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("note when the program was installed: %w", err)
	}
	if err := durable.EnsureDir(string(d), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(d.Path(installationFile), data, 0o600)
}
