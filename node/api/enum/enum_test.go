package enum

import (
	"reflect"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

type colours struct{}

func (colours) Values() []string { return []string{"red", "green"} }

func TestOnlyListedValuesAreValid(t *testing.T) {
	registry := huma.NewMapRegistry("#/", huma.DefaultSchemaNamer)
	schema := huma.SchemaFromType(registry, reflect.TypeFor[String[colours]]())
	for value, wantValid := range map[string]bool{"red": true, "green": true, "blue": false} {
		var result huma.ValidateResult
		huma.Validate(registry, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, value, &result)
		if valid := len(result.Errors) == 0; valid != wantValid {
			t.Errorf("%q: valid is %v, want %v", value, valid, wantValid)
		}
	}
}
