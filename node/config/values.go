package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/logs"
)

// Values holds the settings of one packet capture source or log input as JSON values: strings, numbers, booleans or
// lists of strings.
type Values map[string]any

// Text returns the value of a key if it is text.
func (v Values) Text(name string) string {
	s, _ := v[name].(string)
	return s
}

// interfaceKeys returns the keys that are valid for a network interface source, which excludes those for capture files.
// A key[T] describes one setting of a T: path is its name, and field returns a pointer to its field.
func interfaceKeys() []key[Capture] {
	return slices.DeleteFunc(sourceKeys(), func(k key[Capture]) bool {
		return k.path == "pcap" || k.path == "speed" || k.path == "repeat"
	})
}

// ParseInterface reads an entry of capture.sources that names an interface.
func ParseInterface(v Values) (Capture, error) {
	s := Capture{Speed: 1, Repeat: 1, Promiscuous: true}
	if err := setValues(interfaceKeys(), &s, "", v); err != nil {
		return s, err
	}
	if s.Interface == "" {
		return s, errors.New("interface is not given; `fengsui capture interfaces` lists those of this machine")
	}
	s.Name = cmp.Or(s.Name, s.Interface)
	return s, nil
}

// ParseInput reads an entry of the configuration's list of log inputs. Relative file names are relative to dir.
func ParseInput(v Values, dir string, transports []logs.Transport) (Input, error) {
	var in Input
	names := transportNames(transports)
	i := slices.Index(names, v.Text("type"))
	if i < 0 {
		return in, fmt.Errorf("type: %s is not one of %s", quote(v.Text("type")), strings.Join(names, ", "))
	}
	// The type names a transport, which is a way of receiving logs. The field Run holds the transport's implementation
	// and its settings.
	in.Run = transports[i].New()
	if err := setValues(in.keys(transports), &in, dir, v); err != nil {
		return in, err
	}
	if problem := in.Run.Check(); problem != "" {
		return in, errors.New(problem)
	}
	in.Name = cmp.Or(in.Name, in.Type)
	return in, nil
}

// Values returns the input's settings, including defaults. Empty strings and empty lists are omitted.
func (in Input) Values() Values {
	values := valuesOf(in.keys(nil), &in)
	if !in.Failover {
		delete(values, "failover") // omitted when false, because earlier releases reject this key as unknown
	}
	return values
}

// Files returns the file name of each setting that names a file, keyed by setting. The file name is empty if the
// setting is not set.
func (in Input) Files() map[string]string {
	out := map[string]string{}
	for _, s := range in.Run.Settings() {
		// To points to the setting's value.
		if name, ok := s.To.(*string); ok && s.File {
			out[s.Name] = *name
		}
	}
	return out
}

// Values returns the source's settings, including defaults. Empty strings and empty lists are omitted.
func (c Capture) Values() Values {
	if c.Interface != "" {
		return valuesOf(interfaceKeys(), &c)
	}
	// The source is a capture file, so leave out the keys that only concern live capture.
	return valuesOf(slices.DeleteFunc(sourceKeys(), func(k key[Capture]) bool {
		return slices.Contains([]string{"workers", "snaplen", "ring", "promiscuous"}, k.path)
	}), &c)
}

// IsSet reports whether the configuration file, the environment or a flag has set a key.
func (c *Config) IsSet(path string) bool { return slices.Contains(c.explicitKeys, path) }

// setValues stores each value of v in the field of target that its key describes. Relative file names are relative to
// dir.
func setValues[T any](keys []key[T], target *T, dir string, v Values) error {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		i := slices.IndexFunc(keys, func(k key[T]) bool { return k.path == name })
		if i < 0 {
			hint := "keys here are " + strings.Join(keyPaths(keys), ", ")
			if near := Nearest(name, keyPaths(keys)); near != "" {
				hint = "did you mean " + near + "?"
			}
			return fmt.Errorf("%s: unknown key; %s", quote(name), hint)
		}
		if problem := setValue(keys[i], target, dir, v[name]); problem != "" {
			return fmt.Errorf("%s: %s", name, problem)
		}
	}
	return nil
}

// setValue stores a value in the setting k of target. Like setList, it returns a description of the problem, or "" on
// success.
func setValue[T any](k key[T], target *T, dir string, value any) string {
	var text string
	switch v := value.(type) {
	case string:
		text = v
	case bool:
		text = strconv.FormatBool(v)
	case int:
		text = strconv.Itoa(v)
	case float64:
		text = strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		return setList(k, target, v)
	default:
		return "is not text, a number, true or false, or a list of texts"
	}
	if problem := setText(k, target, dir, text); problem != "" {
		return quote(text) + " " + problem
	}
	return ""
}

func setList[T any](k key[T], target *T, items []any) string {
	p, ok := k.field(target).(*[]string)
	if !ok {
		return "is a list, want one value"
	}
	list := make([]string, 0, len(items))
	for i, item := range items {
		text, ok := item.(string)
		if !ok {
			return fmt.Sprintf("item %d is not text", i+1)
		}
		expanded, problem := readItem(k.kind, k.check, text)
		if problem != "" {
			return quote(text) + " " + problem
		}
		list = append(list, expanded...)
	}
	*p = list
	return ""
}

func valuesOf[T any](keys []key[T], source *T) Values {
	out := Values{}
	for _, k := range keys {
		switch p := k.field(source).(type) {
		case *string:
			if *p != "" {
				out[k.path] = *p
			}
		case *bool:
			out[k.path] = *p
		case *int:
			out[k.path] = *p
		case *float64:
			out[k.path] = *p
		// Sizes and durations are written as text, as in the configuration file.
		case *int64, *time.Duration:
			out[k.path] = dumpValue(p)
		case *[]string:
			var list []any
			for _, item := range *p {
				list = append(list, item)
			}
			if list != nil {
				out[k.path] = list
			}
		}
	}
	return out
}
