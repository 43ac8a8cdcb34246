package integration

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

const secretSettingsFile = "testdata/secret-settings.json"

// secretSettings is the content of secretSettingsFile.
type secretSettings struct {
	Settings []secretSetting
	Views    []string            // routes that must show no secret
	Exempt   map[string][]string // patterns of the keys and fields that are no secret settings, by reason
}

// secretSetting plants a secret and makes its use fail. In its texts, $SECRET is the secret, $FILE a file that holds it,
// $SERVER a server of its own, and $ROOTS that server's certificate.
type secretSetting struct {
	Name    string
	File    string         // the content of $FILE, if that is more than the secret
	Config  map[string]any // added to the county's configuration
	Calls   []secretCall
	Failure string // a regular expression for the text that shows the failure
	// StopsNode marks a configuration with which no node starts.
	StopsNode bool `json:"stops_node"`
	// Connectionless marks a setting that opens no TCP connection.
	Connectionless bool
}

type secretCall struct {
	Route   string // METHOD PATH
	Body    any
	MayFail bool `json:"may_fail"`
}

func readJSONFile[T any](t *testing.T, name string) (value T) {
	t.Helper()
	if err := json.Unmarshal(sure(os.ReadFile(name)), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// addPlantedNames adds the names under which a JSON value holds a secret, in the notation of deploy/surface.
func addPlantedNames(planted map[string]bool, prefix string, value any) {
	switch v := value.(type) {
	case string:
		if strings.Contains(v, "$SECRET") || v == "$FILE" {
			planted[strings.TrimSuffix(prefix, ".")] = true
		}
	case []any:
		for _, item := range v {
			addPlantedNames(planted, strings.TrimSuffix(prefix, ".")+"[].", item)
		}
	case map[string]any:
		if kind, ok := v["type"].(string); ok && prefix == "inputs[]." {
			prefix = "inputs[" + kind + "]."
		}
		for name, member := range v {
			addPlantedNames(planted, prefix+name+".", member)
		}
	}
}

type requestSchema struct {
	Ref        string `json:"$ref"`
	Type       any
	Items      *requestSchema
	Properties map[string]requestSchema
}

func (s requestSchema) listTextFields(prefix string, schemas map[string]requestSchema) (names []string) {
	switch {
	case s.Ref != "":
		others := maps.Clone(schemas)
		delete(others, path.Base(s.Ref)) // a schema may contain itself
		return schemas[path.Base(s.Ref)].listTextFields(prefix, others)
	case s.Items != nil:
		return s.Items.listTextFields(strings.TrimSuffix(prefix, ".")+"[].", schemas)
	case s.Type == "string":
		return []string{strings.TrimSuffix(prefix, ".")}
	}
	for name, property := range s.Properties {
		names = append(names, property.listTextFields(prefix+name+".", schemas)...)
	}
	return names
}

// listSettingNames returns every configuration key, and every text field of a request as "PATH FIELD".
func listSettingNames(t *testing.T) (names []string) {
	for line := range strings.Lines(string(sure(os.ReadFile("../../../deploy/surface/config.txt")))) {
		if key, ok := strings.CutPrefix(strings.TrimSpace(line), "key "); ok {
			names = append(names, key)
		}
	}
	type operation struct {
		RequestBody struct {
			Content map[string]struct{ Schema requestSchema }
		}
	}
	document := readJSONFile[struct {
		Paths      map[string]map[string]operation
		Components struct{ Schemas map[string]requestSchema }
	}](t, "../../../docs/openapi.json")
	for route, operations := range document.Paths {
		for _, o := range operations {
			schema := o.RequestBody.Content["application/json"].Schema
			names = append(names, schema.listTextFields(strings.TrimPrefix(route, "/api/v1")+" ", document.Components.Schemas)...)
		}
	}
	return names
}

func TestEverySecretSettingIsPlanted(t *testing.T) {
	all := readJSONFile[secretSettings](t, secretSettingsFile)
	planted := map[string]bool{}
	for _, setting := range all.Settings {
		addPlantedNames(planted, "", setting.Config)
		for _, call := range setting.Calls {
			_, route, _ := strings.Cut(call.Route, " ")
			addPlantedNames(planted, route+" ", call.Body)
		}
	}
	var patterns []string
	for _, list := range all.Exempt {
		patterns = append(patterns, list...)
	}
	exempt := regexp.MustCompile("^(" + strings.Join(patterns, "|") + ")$")
	suspect := regexp.MustCompile(`(secret|passw|passphrase|token|credential|community|invitation|keytab)[^ .]*$|` +
		`(key|_file|url|proxy|endpoint|dsn)$`)
	known := map[string]bool{}
	for _, name := range listSettingNames(t) {
		known[name] = true
		if suspect.MatchString(name) && !planted[name] && !exempt.MatchString(name) {
			t.Errorf("%s may hold a secret: plant one in %s, or exempt it there with a reason", name, secretSettingsFile)
		}
	}
	for name := range planted {
		if !known[name] {
			t.Errorf("%s is planted, but is no key or field", name)
		}
	}
}
