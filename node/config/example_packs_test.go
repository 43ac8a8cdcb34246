package config

import (
	"testing"

	"fengsui/capture/logs/transports"
	"fengsui/capture/normalize"
)

func TestExampleNamesOnlyShippedPacks(t *testing.T) {
	c, err := Parse("example", "/", []byte(Example()), transports.All())
	if err != nil {
		t.Fatal(err)
	}
	packs, err := normalize.Compile(normalize.Builtin())
	if err != nil {
		t.Fatal(err)
	}
	for _, input := range c.Inputs {
		if input.Pack != "" && !packs.Has(input.Pack) {
			t.Errorf("the input %s names the pack %s, which does not exist", input.Name, input.Pack)
		}
	}
}
