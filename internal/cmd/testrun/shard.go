package main

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)[\pL\pN_]*)\(`)

// selectShard returns a pattern for -run that matches one share, such as "2/4", of the packages' tests. The share
// depends on the name alone, so that a new test moves no other to a share that has just had its turn.
func selectShard(shard string, packages []string) (string, error) {
	var index, count uint32
	if _, err := fmt.Sscanf(shard+"\n", "%d/%d\n", &index, &count); err != nil || index < 1 || index > count {
		return "", fmt.Errorf("got the shard %q, want one such as 2/4", shard)
	}
	var names []string
	for _, pkg := range packages {
		files, err := filepath.Glob("." + strings.TrimPrefix(pkg, "fengsui") + "/*_test.go")
		if err != nil {
			return "", err
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				return "", err
			}
			for _, match := range testFunction.FindAllSubmatch(text, -1) {
				if crc32.ChecksumIEEE(match[1])%count == index-1 {
					names = append(names, string(match[1]))
				}
			}
		}
	}
	return "^(" + strings.Join(names, "|") + ")$", nil
}
