package integration

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pb33f/libopenapi/datamodel"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"fengsui/node"
	"fengsui/node/api"
)

// validateDocument holds a text to the OpenAPI Initiative's schema for 3.1, and each schema in it to JSON Schema
// 2020-12, with a validator that shares no code with what made the text.
func validateDocument(text []byte) error {
	c, parsed := jsonschema.NewCompiler(), map[string]any{}
	for name, text := range map[string][]byte{"oas.json": []byte(datamodel.OpenAPI31SchemaData), "ours.json": text} {
		var err error
		if parsed[name], err = jsonschema.UnmarshalJSON(bytes.NewReader(text)); err != nil {
			return err
		}
		if err := c.AddResource(name, parsed[name]); err != nil {
			return err
		}
	}
	if err := c.MustCompile("oas.json").Validate(parsed["ours.json"]); err != nil {
		return err
	}
	for _, ref := range regexp.MustCompile(`"\$ref":"([^"]+)"`).FindAllSubmatch(text, -1) {
		if _, err := c.Compile("ours.json" + string(ref[1])); err != nil {
			return err
		}
	}
	return nil
}

func TestTheDocumentIsValidOpenAPI(t *testing.T) {
	text, err := api.Document(node.Routes)
	if err != nil {
		t.Fatal(err)
	}
	if err := validateDocument(text); err != nil {
		t.Fatal(err)
	}
	for good, bad := range map[string]string{
		`"in":"query"`:     `"in":"pocket"`,
		`"type":"integer"`: `"type":"int"`,
		`schemas/Status"`:  `schemas/Gone"`,
	} {
		if validateDocument(bytes.ReplaceAll(text, []byte(good), []byte(bad))) == nil {
			t.Errorf("the validator takes %s", bad)
		}
	}

	// What the specification demands, and its schema cannot say.
	type parameter struct{ Name, In string }
	var doc struct {
		Paths map[string]map[string]struct {
			OperationID string
			Parameters  []parameter
		}
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for path, methods := range doc.Paths {
		for _, o := range methods {
			if seen[o.OperationID] {
				t.Errorf("two calls are named %s", o.OperationID)
			}
			seen[o.OperationID] = true
			for _, place := range regexp.MustCompile(`\{\w+\}`).FindAllString(path, -1) {
				if !slices.Contains(o.Parameters, parameter{strings.Trim(place, "{}"), "path"}) {
					t.Errorf("%s does not describe %s", o.OperationID, place)
				}
			}
		}
	}
}
