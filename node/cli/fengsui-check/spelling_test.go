package main

import (
	"flag"
	"testing"

	"github.com/spf13/pflag"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/spellingtest"
)

func TestEveryFlagReadsEverySpelling(t *testing.T) {
	walk := spellingtest.NewWalk(t, `out rules web-root year zone json`)
	new(program).declareFlags().VisitAll(func(f *pflag.Flag) {
		if _, hasKind := f.Value.(*uservalue.Flag); hasKind {
			walk.CheckFlag("fengsui-check", &flag.Flag{Name: f.Name, Value: f.Value})
		} else {
			walk.Check("fengsui-check", f.Name, "", nil)
		}
	})
	walk.Finish()
}
