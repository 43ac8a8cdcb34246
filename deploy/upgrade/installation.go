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

// installationFile is separate from the state file, because earlier releases drop unknown fields when they rewrite that
// file.
const installationFile = "installation.json"

// Installation records when the installed program was installed, so that upgrade orders from before that time can be
// recognized.
type Installation struct {
	Program string    `json:"program"`        // version of the installed program
	Since   time.Time `json:"since,omitzero"` // its first start on this data; zero if that is not known
	// OldOrders holds, for each issuing site, the upgrade order that is known to predate Since, regardless of clocks.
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
