package config

import (
	"slices"
	"strings"
)

const envPrefix = "FENGSUI_"

// EnvConfig names the variable that says where the configuration file is. Load does not read it; the command line does.
const EnvConfig = "FENGSUI_CONFIG"

// EnvLanguage names the variable that chooses the language of the command line.
const EnvLanguage = "FENGSUI_LANG"

// applyOverrides applies the environment and then the flags. Both give values as text, with lists separated by commas.
func applyOverrides(c *Config, o Overrides) []Problem {
	var out []Problem
	fields := keys()
	names := make([]string, len(fields))
	for i, k := range fields {
		names[i] = envName(k.path)
	}
	set := func(k key[Config], source, displayName, text string) {
		// "." makes relative paths refer to the working directory.
		if problem := setText(k, c, ".", text); problem != "" {
			out = append(out, Problem{File: source, Key: displayName, Text: quote(text) + " " + problem})
			return
		}
		c.explicitKeys = append(c.explicitKeys, k.path)
	}
	for _, kv := range o.Environ {
		name, text, _ := strings.Cut(kv, "=")
		if !strings.HasPrefix(name, envPrefix) || isNonSettingEnv(name) || name == envName(removedKey) {
			continue
		}
		i := slices.Index(names, name)
		if i < 0 {
			hint := "unset it; `fengsui help config` lists the variables"
			if near := Nearest(name, names); near != "" {
				hint = "did you mean " + near + "?"
			}
			out = append(out, Problem{File: "environment", Key: name, Text: "unknown variable", Hint: hint})
			continue
		}
		set(fields[i], "environment", name, text)
	}
	paths := make([]string, 0, len(o.Flags))
	for path := range o.Flags {
		paths = append(paths, path)
	}
	slices.Sort(paths)
	for _, path := range paths {
		i := slices.IndexFunc(fields, func(k key[Config]) bool { return k.path == path })
		if path == removedKey {
			continue
		}
		if i < 0 {
			out = append(out, Problem{
				File: "flags",
				Key:  path,
				Text: "unknown key",
				Hint: "`fengsui help config` lists the keys",
			})
			continue
		}
		set(fields[i], "flags", path, o.Flags[path])
	}
	return out
}

// isNonSettingEnv reports whether a variable has our prefix but is not a setting. These are the name of the
// configuration file, the command line's language and remote node, and the variables that Kubernetes injects for a
// service called fengsui.
func isNonSettingEnv(name string) bool {
	rest := strings.TrimPrefix(name, envPrefix)
	forRemoteNode := rest == "SERVER" || strings.HasPrefix(rest, "CLIENT_")
	fromKubernetes := strings.HasSuffix(rest, "SERVICE_HOST") || strings.Contains(rest, "SERVICE_PORT") ||
		rest == "PORT" || strings.HasPrefix(rest, "PORT_")
	return name == EnvConfig || name == EnvLanguage || forRemoteNode || fromKubernetes
}
