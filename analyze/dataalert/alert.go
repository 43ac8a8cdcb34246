// Package dataalert gives data security alerts a common form, whichever detector raises them. Each has a type, a level
// and the data asset that it concerns, as T/DSAG 003-2025 requires (D-6.5.1-j in docs/requirements.md).
package dataalert

import (
	"errors"
	"fmt"
	"strconv"

	"fengsui/analyze/alert"
)

// Category is the class of data security alerts, by which they can be searched.
const Category = "data-security"

// Labels in an alert's metadata.
const (
	LabelType  = "data_type"
	LabelAsset = "data_asset"
	LabelGrade = "data_grade"
)

// ErrIncomplete is returned by Stamp for an alert without a type, a level or an asset.
var ErrIncomplete = errors.New("an alert about data needs a type, a level and an asset")

// Stamp marks a as an alert about a data asset. The caller must have set a.Rule, which serves as the alert's type, and
// a.Grade, which is its level, from alert.Critical (1) to alert.Low (4). assetGrade is the asset's sensitivity grade,
// or 0 if unknown.
//
// Stamp also stores the asset in a.Indicator, so that alerts about different assets are neither aggregated nor grouped.
func Stamp(a *alert.Alert, asset string, assetGrade int) error {
	if a.Rule == "" || a.Grade < alert.Critical || a.Grade > alert.Low || asset == "" {
		return fmt.Errorf("%w: it has %q, %d and %q", ErrIncomplete, a.Rule, a.Grade, asset)
	}
	if a.Metadata == nil {
		a.Metadata = map[string][]string{}
	}
	a.Class = Category
	a.Indicator = asset
	// Convert the level to Suricata's scale of severities: critical and high are 1, medium is 2, and low is 3.
	a.Severity = max(int(a.Grade)-1, 1)
	a.Metadata[LabelType] = []string{a.Rule}
	a.Metadata[LabelAsset] = []string{asset}
	if assetGrade > 0 {
		a.Metadata[LabelGrade] = []string{strconv.Itoa(assetGrade)}
	}
	return nil
}
