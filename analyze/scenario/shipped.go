package scenario

import (
	"embed"
	"io/fs"
	"strings"
)

// shippedFiles holds the scenarios (rules that correlate events) that come with the program, one file for each topic.
// Those that release 0.3.0 would refuse are in shipped/extended.
//
//go:embed shipped
var shippedFiles embed.FS

const shippedHeader = "# Scenarios that come with Fengsui. docs/en/scenarios.md explains the keys; " +
	"docs/accuracy.md says what each finds and how often it is wrong.\n"

// Shipped holds the scenarios that earlier releases also accept, as YAML. It can therefore be distributed as a policy
// to any site, whichever release that site runs.
var Shipped = joinFiles("shipped/*.yaml")

// AllShipped holds [Shipped], and the scenarios that earlier releases cannot run. Built-in detection runs them all.
var AllShipped = joinFiles("shipped/*.yaml", "shipped/extended/*.yaml")

func joinFiles(patterns ...string) string {
	var texts []string
	for _, pattern := range patterns {
		// Neither call can fail, because the patterns and the files are compiled in.
		names, _ := fs.Glob(shippedFiles, pattern)
		for _, name := range names {
			text, _ := shippedFiles.ReadFile(name)
			texts = append(texts, string(text))
		}
	}
	return shippedHeader + strings.Join(texts, "---\n")
}
