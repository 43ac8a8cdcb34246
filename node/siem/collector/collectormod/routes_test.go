package collectormod

import (
	"reflect"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
)

func TestAuditNamesEverySetupStepInChinese(t *testing.T) {
	printer := i18n.Printer{Language: i18n.Chinese, Context: "audit object"}
	id, _ := reflect.TypeFor[api.SetupStep]().FieldByName("ID")
	for step := range strings.SplitSeq(id.Tag.Get("enum"), ",") {
		for _, change := range []string{"is skipped", "is open again"} {
			object := "setup step " + step + " " + change
			if got := printer.Phrase(object); strings.Contains(got, step) {
				t.Errorf("%q is shown as %q", object, got)
			}
		}
	}
}
