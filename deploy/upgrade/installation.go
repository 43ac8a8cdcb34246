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

// installationFile is the name of the file that holds the Installation. The record is not part of the upgrade state
// file, because earlier releases drop unknown fields when they rewrite the state file.
const installationFile = "installation.json"

// Installation records when the current program was installed. The record is used to recognize upgrade orders (a site's
// instructions to upgrade) that were issued before the installation.
type Installation struct {
	Program string    `json:"program"`        // version of the installed program
	Since   time.Time `json:"since,omitzero"` // first start of that version with this data directory; zero if unknown
	// OldOrders maps an issuing site to the ID of an order that is known to predate Since. Storing the ID keeps the
	// order recognized as old even if the clock is changed later.
	OldOrders map[string]int64 `json:"old_orders,omitempty"`
}

// Installation reads the record. It returns an empty record if the file is missing or damaged. The caller then creates
// a new record, as after a reinstallation.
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
