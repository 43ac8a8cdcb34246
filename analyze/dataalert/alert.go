// Package dataalert gives data security alerts a common form, whichever detector raises them: each has a type, a level
// and the data asset that it concerns (D-6.5.1-j).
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

// Stamp marks a as an alert about a data asset. assetGrade is the asset's sensitivity grade, or 0 if unknown. The
// alert's type is a.Rule and its level is a.Grade. The asset also becomes the indicator, so that alerts about different
// assets are neither aggregated nor grouped.
func Stamp(a *alert.Alert, asset string, assetGrade int) error {
	if a.Rule == "" || a.Grade < alert.Critical || a.Grade > alert.Low || asset == "" {
		return fmt.Errorf("%w: it has %q, %d and %q", ErrIncomplete, a.Rule, a.Grade, asset)
	}
	if a.Metadata == nil {
		a.Metadata = map[string][]string{}
	}
	a.Class = Category
	a.Indicator = asset
	a.Severity = max(int(a.Grade)-1, 1)
	a.Metadata[LabelType] = []string{a.Rule}
	a.Metadata[LabelAsset] = []string{asset}
	if assetGrade > 0 {
		a.Metadata[LabelGrade] = []string{strconv.Itoa(assetGrade)}
	}
	return nil
}
