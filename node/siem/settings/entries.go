package settings

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/node/api"
	"fengsui/node/config"
)

// These limit the settings that are made through the API.
//
// An item is a capture source or a log input. Its origin is either the configuration file or the API. Only items from
// the API can be changed here, and each is stored as an entry in settings.json. Manager.change performs every change.
// It passes its callback the current state, and a copy of the stored settings to edit.
const (
	sourcesMax   = 32
	inputsMax    = 64
	fileBytesMax = 256 << 10
)

// PutSource adds a capture interface, or replaces the settings of one. c.Name is the source to replace, and is empty
// for a new one.
func (m *Manager) PutSource(ctx context.Context, c api.CollectorChange) (api.CollectorItem, error) {
	values := settingsWithName(c)
	source, err := config.ParseInterface(values)
	if err != nil {
		return api.CollectorItem{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if len(c.Files) > 0 {
		return api.CollectorItem{}, api.Problemf(api.CodeBadRequest, "", "a capture source takes no files")
	}
	err = m.change(ctx, func(current *state, toSave *stored) (string, error) {
		if err := checkName(current.sources, kindSource, c.Name, source.Name, sourcesMax); err != nil {
			return "", err
		}
		others := slices.DeleteFunc(slices.Clone(current.sources), func(it item) bool {
			return it.origin == api.OriginAPI && it.name == c.Name
		})
		if err := checkConflict(others, sourceItem(api.OriginAPI, source)); err != nil {
			return "", api.Problemf(api.CodeConflict, "", "%v", err)
		}
		toSave.Sources = upsertEntry(toSave.Sources, c.Name, entry{Name: source.Name, Settings: source.Normalize(values)})
		// The callback returns a label that names the source. The change is rolled back unless that source opens
		// successfully.
		return kindSource + " " + source.Name, nil
	})
	return findAPIItem(m.Settings().Sources, source.Name), err
}

// PutInput adds a log input, or replaces the settings of one.
func (m *Manager) PutInput(ctx context.Context, c api.CollectorChange) (api.CollectorItem, error) {
	values := settingsWithName(c)
	for key, text := range c.Files {
		if len(text) > fileBytesMax {
			return api.CollectorItem{}, api.Problemf(api.CodeTooLarge, "", "the text of %.40q is larger than %d KiB",
				key,
				fileBytesMax>>10)
		}
		// The request carries this file's text instead of a path. The file is stored only after validation. Until then,
		// filesDir, the directory for uploaded files, serves as a placeholder for its path.
		values[key] = filesDir
	}
	in, err := config.ParseInput(values, m.dir, transports.All())
	if err != nil {
		return api.CollectorItem{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	err = m.change(ctx, func(current *state, toSave *stored) (string, error) {
		if err := checkName(current.inputs, kindInput, c.Name, in.Name, inputsMax); err != nil {
			return "", err
		}
		others := slices.DeleteFunc(slices.Clone(current.inputs), func(it item) bool {
			return it.origin == api.OriginAPI && it.name == c.Name
		})
		if err := checkConflict(others, inputItem(api.OriginAPI, in)); err != nil {
			return "", api.Problemf(api.CodeConflict, "", "%v", err)
		}
		// Operator is true for a request on the node's local socket, which may name any file on the machine. An input
		// that is set over the network is confined: it may read only a restricted set of paths.
		if !c.Operator {
			if err := checkRemoteInput(current, c, in); err != nil {
				return "", err
			}
		}
		isRemoteChange := !c.Operator
		// current.file is the configuration file, which lists the directories that a confined input may read.
		if err := checkReadable(current.file, in, isRemoteChange); err != nil {
			return "", api.Problemf(api.CodeRefused, "", "input %s: %v", in.Name, err)
		}
		// ParseInput has made all paths absolute. Keep those of uploaded files relative, so that the data directory can
		// be moved.
		for key, path := range in.Files() {
			if filepath.Dir(path) == filepath.Join(m.dir, filesDir) {
				values[key] = filepath.Join(filesDir, filepath.Base(path))
			}
		}
		for key, text := range c.Files {
			if _, ok := in.Files()[key]; !ok {
				return "", api.Problemf(api.CodeBadRequest, "", "%s does not name a file", key)
			}
			// Store the uploaded text without its byte order mark, and replace the placeholder with the file's path.
			values[key], err = storeFile(m.dir, strings.TrimPrefix(text, "\ufeff"))
			if err != nil {
				return "", err
			}
		}
		toSave.Inputs = upsertEntry(toSave.Inputs, c.Name, entry{
			Name:     in.Name,
			Settings: in.Normalize(values),
			Confined: isRemoteChange,
		})
		return kindInput + " " + in.Name, nil
	})
	return findAPIItem(m.Settings().Inputs, in.Name), err
}

// settingsWithName copies the settings of a change. A replaced item keeps its name unless the settings give another.
func settingsWithName(c api.CollectorChange) config.Values {
	values := config.Values{}
	if c.Name != "" {
		values["name"] = c.Name
	}
	maps.Copy(values, c.Settings)
	return values
}

func findAPIItem(list []api.CollectorItem, name string) api.CollectorItem {
	if i := slices.IndexFunc(list, func(c api.CollectorItem) bool {
		return c.Name == name && c.Origin == api.OriginAPI
	}); i >= 0 {
		return list[i]
	}
	return api.CollectorItem{}
}

// checkChangeable returns an error unless the named item exists and was set through the API.
func checkChangeable(list []item, kind, name string) error {
	switch {
	case slices.ContainsFunc(list, func(it item) bool { return it.name == name && it.origin == api.OriginAPI }):
		return nil
	case slices.ContainsFunc(list, func(it item) bool { return it.name == name && it.origin == api.OriginPolicy }):
		return errFromPolicy()
	case slices.ContainsFunc(list, func(it item) bool { return it.name == name }):
		return errFromFile(kind + " " + name)
	}
	return api.Problemf(api.CodeNotFound, "", "this node has no %s %q", kind, name)
}

// checkName returns an error if an item called newName cannot replace the one called oldName. If oldName is empty, it
// checks that such an item can be added.
func checkName(list []item, kind, oldName, newName string, maxItems int) error {
	if oldName != "" {
		if err := checkChangeable(list, kind, oldName); err != nil {
			return err
		}
	}
	isPathElement := !strings.Contains(newName, "/") && strings.Trim(newName, ".") != "" &&
		newName == strings.TrimSpace(newName)
	// The name "replays" is taken by the source that stands for all replays of capture files.
	isReserved := kind == kindSource && newName == "replays"
	switch {
	case !isPathElement || isReserved:
		return api.Problemf(api.CodeBadRequest,
			"", "name: %q cannot be used; choose one without slashes, and without spaces at its ends", newName)
	case newName != oldName && slices.ContainsFunc(list, func(it item) bool { return it.name == newName }):
		return api.Problemf(api.CodeConflict, "give this one another name, or change that one",
			"there is already the %s %s", kind, newName)
	case oldName == "" && len(list) >= maxItems:
		return api.Problemf(api.CodeRefused, "remove one first", "a node has at most %d %ss", maxItems, kind)
	}
	return nil
}

// RemoveSource stops and removes a capture source.
func (m *Manager) RemoveSource(ctx context.Context, name string) error {
	return m.change(ctx, func(current *state, toSave *stored) (string, error) {
		toSave.Sources = slices.DeleteFunc(slices.Clone(toSave.Sources), func(e entry) bool { return e.Name == name })
		return "", checkChangeable(current.sources, kindSource, name)
	})
}

// RemoveInput stops and removes a log input.
func (m *Manager) RemoveInput(ctx context.Context, name string) error {
	return m.change(ctx, func(current *state, toSave *stored) (string, error) {
		toSave.Inputs = slices.DeleteFunc(slices.Clone(toSave.Inputs), func(e entry) bool { return e.Name == name })
		return "", checkChangeable(current.inputs, kindInput, name)
	})
}
