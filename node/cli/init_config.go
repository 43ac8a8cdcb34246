package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/federation/durable"
	"fengsui/node/auth/enrol"
	"fengsui/node/config"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/module/command"
)

// configHeader begins every configuration file that this program writes.
const configHeader = "# Written by `fengsui node init`. `fengsui help config` shows every key with its meaning and default.\n"

// formatConfigValue returns a flag's value as YAML.
func formatConfigValue(key, value string) string {
	value = config.NormalizeValue(key, value)
	if config.IsList(key) {
		var items []string
		for item := range strings.SplitSeq(value, ",") {
			items = append(items, strconv.Quote(strings.TrimSpace(item)))
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	// Quote everything except whole numbers and booleans.
	if strings.Trim(value, "0123456789") != "" && value != "true" && value != "false" {
		return strconv.Quote(value)
	}
	return value
}

// amendUnusedConfig writes values into the configuration that a failed enrolment has left in dir, and keeps its other
// lines. It leaves any other file alone. initConfig then reports an invalid file or value.
func amendUnusedConfig(e command.Env, dir string, values map[string]string) error {
	values, err := withAbsolutePaths(values)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, config.FileName)
	text, isUnused := readUnusedConfig(e, path)
	if !isUnused {
		return nil
	}
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	for _, key := range slices.Sorted(maps.Keys(values)) {
		lines = setConfigLine(lines, key, formatConfigValue(key, values[key]))
	}
	amended := strings.Join(lines, "\n") + "\n"
	if amended == text || !isValidConfig(dir, amended) {
		return nil
	}
	if err := durable.WriteFile(path, []byte(amended), 0o600); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	localize.Fprintf(e.Stderr, "wrote %s\n", path)
	return nil
}

// readUnusedConfig returns the text of a valid file that this program has written for a node that is not enrolled.
func readUnusedConfig(e command.Env, path string) (text string, isUnused bool) {
	cfg, err := config.Load(path, config.Overrides{Environ: command.ConfigEnviron(e)}, transports.All())
	if err != nil || enrol.HasIdentity(cfg.Data) {
		return "", false
	}
	content, err := os.ReadFile(path)
	return string(content), err == nil && strings.HasPrefix(string(content), configHeader)
}

func isValidConfig(dir, text string) bool {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return false
	}
	_, err = config.Parse(config.FileName, abs, []byte(text), transports.All())
	return err == nil
}

// setConfigLine replaces or adds the line of a key, in the layout of writeConfig.
func setConfigLine(lines []string, key, value string) []string {
	startsWith := func(prefix string) func(string) bool {
		return func(line string) bool { return strings.HasPrefix(line, prefix) }
	}
	section, name, isNested := strings.Cut(key, ".")
	first := slices.IndexFunc(lines, startsWith(section+":"))
	switch {
	case !isNested && first < 0:
		return append(lines, key+": "+value)
	case !isNested:
		lines[first] = key + ": " + value
		return lines
	case first < 0:
		return append(lines, section+":", "  "+name+": "+value)
	}
	end := first + 1
	for end < len(lines) && (lines[end] == "" || lines[end][0] == ' ' || lines[end][0] == '#') {
		end++
	}
	if i := slices.IndexFunc(lines[first:end], startsWith("  "+name+":")); i >= 0 {
		lines[first+i] = "  " + name + ": " + value
		return lines
	}
	return slices.Insert(lines, first+1, "  "+name+": "+value)
}
