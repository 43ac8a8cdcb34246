package nodefiles

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/federation/durable"
	"fengsui/node/config"
)

const header = "# Written by `fengsui node restore`. `fengsui help config` shows every key with its meaning and default.\n"

func settingText(list []config.Setting, key string) string {
	if i := settingIndex(list, key); i >= 0 {
		return list[i].Text()
	}
	return ""
}

func settingIndex(list []config.Setting, key string) int {
	return slices.IndexFunc(list, func(s config.Setting) bool { return s.Key == key })
}

func reachableAddr(listen, advertise string) string { return cmp.Or(advertise, listen) }

// configure writes the configuration file of the restored node. The file gets those settings of the backup (r.Config)
// that suit this machine. Settings that the file already has take precedence. Each setting that is left out is reported
// to the operator through r.AddMissing.
func (r *restorer) configure(cfg *config.Config) (*config.Config, error) {
	configPath := cmp.Or(cfg.Path, filepath.Join(r.dir, config.FileName))
	// Portable returns the settings as a list of keys and values that can be merged and written as YAML.
	existing := cfg.Portable()
	previousText, err := os.ReadFile(configPath)
	if err == nil {
		// cfg includes settings from environment variables, which must not end up in the file. So read the existing
		// file again, without overrides. Peek does that, and ignores invalid settings.
		existing = config.Peek(configPath, config.Overrides{}, transports.All()).Portable()
	}
	// Save the backup's own configuration file beside the new one, for reference.
	if _, inBackup := r.contents.Items[itemConfig]; inBackup {
		if _, err := r.restoreItem(itemConfig, filepath.Join(r.dir, backedUpConfigFile)); err != nil {
			return nil, err
		}
	}
	fromBackup, err := r.adaptKeys(existing)
	if err != nil {
		return nil, err
	}
	lists, err := r.adaptLists(existing)
	if err != nil {
		return nil, err
	}
	// A setting with File set names a file or a directory.
	for i, s := range existing.Keys {
		if s.File {
			existing.Keys[i].Value = r.quotePath(configPath, s.Text())
		}
	}
	// Drop settings from the backup, one at a time, until the configuration is valid.
	var text string
	for {
		text = header +
			config.Portable{
				Keys:  slices.Concat(existing.Keys, fromBackup),
				Lists: lists,
				Zones: cmp.Or(existing.Zones, r.Config.Zones),
			}.YAML()
		_, err := config.Parse(configPath, filepath.Dir(configPath), []byte(text), transports.All())
		if err == nil {
			break
		}
		var problems config.Problems
		if !errors.As(err, &problems) || !r.dropSetting(&fromBackup, lists, problems[0]) {
			r.AddMissing("configuration", "nothing was taken over, see %s: %v", backedUpConfigFile, err)
			return cfg, nil
		}
	}
	r.Settings += len(fromBackup) // the number of restored settings
	// Keep a copy of a hand-written file, because it may have comments.
	if len(previousText) > 0 && !bytes.HasPrefix(previousText, []byte("# Written by `fengsui node ")) {
		if err := durable.WriteFile(filepath.Join(r.dir, replacedConfigFile), previousText, 0o600); err != nil {
			return nil, err
		}
	}
	if err := durable.WriteFile(configPath, []byte(text), 0o600); err != nil {
		return nil, err
	}
	// Return the caller's configuration, and not that of the new file. Only the paths that the rest of the restore needs are
	// taken from the new file, if cfg names none.
	merged := *cfg
	written := config.Peek(configPath, config.Overrides{}, transports.All())
	merged.PassphraseFile = cmp.Or(cfg.PassphraseFile, written.PassphraseFile)
	merged.Evidence.Dir = cmp.Or(cfg.Evidence.Dir, written.Evidence.Dir)
	merged.Files.Store = cmp.Or(cfg.Files.Store, written.Files.Store)
	return &merged, nil
}

// dropSetting removes the setting that a problem is about, and reports whether that setting came from the backup.
func (r *restorer) dropSetting(
	fromBackup *[]config.Setting, lists map[string][][]config.Setting, p config.Problem,
) bool {
	if i := settingIndex(*fromBackup, p.Key); i >= 0 {
		r.AddMissing(p.Key, "was %s, and %s", (*fromBackup)[i].Value, p.Text)
		*fromBackup = slices.Delete(*fromBackup, i, i+1)
		return true
	}
	// Otherwise the key may name a list entry, as in inputs[2].listen.
	name, rest, _ := strings.Cut(p.Key, "[")
	index, _, _ := strings.Cut(rest, "]")
	if i, err := strconv.Atoi(index); err == nil && i < len(lists[name]) {
		r.AddMissing(name, "%s: %s: %s", settingText(lists[name][i], "name"), p.Key, p.Text)
		lists[name] = slices.Delete(lists[name], i, i+1)
		r.Settings-- // adaptLists has counted the entry as restored
		return true
	}
	return false
}

// quotePath returns path in quotes. If the configuration file is in the data directory, a path inside that directory is
// made relative, so that the directory can be moved.
func (r *restorer) quotePath(configFile, path string) string {
	configDir := filepath.Dir(configFile)
	within, err := filepath.Rel(configDir, path)
	if configDir == r.dir && err == nil && filepath.IsLocal(within) {
		path = within
	}
	return strconv.Quote(path)
}

// adaptKeys returns the backup's single-valued settings that suit this machine and are not already set. It adds a note
// to r.Missing or r.Changed for each setting that does not suit.
func (r *restorer) adaptKeys(existing config.Portable) (adapted []config.Setting, err error) {
	var certificates []config.Setting
	allCertificatesExist := true
	for _, s := range r.Config.Keys {
		switch {
		// The node's identity and location, and settings that the file already has, are never taken from the backup.
		case slices.Contains([]string{"site", "node", "data", "listen"}, s.Key),
			settingIndex(existing.Keys, s.Key) >= 0:
			continue
		// r.listen is the listen address of the new node.
		case s.Key == "advertise" && r.listen != settingText(r.Config.Keys, "listen"):
			r.Changed = append(r.Changed, Note{
				Topic: s.Key,
				Text:  fmt.Sprintf("was %s; left out, since listen is another", s.Text()),
			})
		case s.File && strings.HasPrefix(s.Key, "console."): // certificate and key files: all are restored, or none
			s.Value = strconv.Quote(r.toNewDataDir(s.Text()))
			certificates = append(certificates, s)
			allCertificatesExist = allCertificatesExist && exists(s.Text())
		default:
			reason, err := r.adaptSetting(s.Key, &s)
			if err != nil {
				return nil, err
			}
			if reason == "" {
				adapted = append(adapted, s)
			} else if s.Key == "passphrase_file" {
				r.AddMissing(s.Key,
					"%s, so this node's key is not encrypted; to have that, put the file there and restore again",
					reason)
			} else {
				r.AddMissing(s.Key, "%s", reason)
			}
		}
	}
	if allCertificatesExist {
		return append(adapted, certificates...), nil
	}
	for _, s := range certificates {
		r.AddMissing(s.Key,
			"was %s; backups hold no keys of the console, which now has a certificate of the site's own authority",
			s.Text())
	}
	return adapted, nil
}

// adaptLists returns the existing lists, extended by the backup's entries that have new names and suit this machine.
func (r *restorer) adaptLists(existing config.Portable) (map[string][][]config.Setting, error) {
	lists := existing.Lists
	for _, name := range []string{"capture.sources", "inputs", "share"} {
		existingEntries := lists[name]
		for _, entry := range r.Config.Lists[name] {
			entryName := settingText(entry, "name")
			reason := ""
			if slices.ContainsFunc(existingEntries, func(e []config.Setting) bool {
				return settingText(e, "name") == entryName
			}) {
				continue
			}
			for i := 0; i < len(entry) && reason == ""; i++ {
				var err error
				reason, err = r.adaptSetting(name+" "+entryName+": "+entry[i].Key, &entry[i])
				if err != nil {
					return nil, err
				}
			}
			if reason != "" {
				r.AddMissing(name, "%s: %s", entryName, reason)
				continue
			}
			if device := settingText(entry, "interface"); !hasInterface(device) {
				r.AddMissing(name,
					"%s: this machine has no interface %s; the source stays in %s, and is tried again and again",
					entryName, device, config.FileName)
			}
			lists[name] = append(lists[name], entry)
			r.Settings++
		}
	}
	return lists, nil
}

// adaptSetting adapts a setting to this machine, or returns the reason why it cannot be used here. label names the
// setting in the notes for the operator.
func (r *restorer) adaptSetting(label string, s *config.Setting) (reason string, err error) {
	oldValue := s.Text()
	switch {
	case s.File:
		path := r.toNewDataDir(oldValue)
		// A file that the node reads, and that this machine lacks, is taken from the backup.
		if !isOutput(s.Key) && !exists(path) {
			path, err = r.restoreReferencedFile(oldValue, path)
			if path == "" {
				return oldValue + " is not on this machine, and not in the backup", err
			}
			if path != r.toNewDataDir(oldValue) {
				r.Changed = append(r.Changed, Note{Topic: label, Text: fmt.Sprintf("%s is now %s", oldValue, path)})
			}
		}
		s.Value = strconv.Quote(path)
	// This machine does not have the setting's IP address. If that was the old node's own address, it is replaced by
	// the new node's address. Otherwise the setting is left out.
	case (s.Key == "listen" || strings.HasSuffix(s.Key, ".listen")) && !mayListenOn(oldValue):
		host, port, _ := net.SplitHostPort(oldValue) // cannot fail: the case condition has parsed it
		oldHost, _, _ := net.SplitHostPort(reachableAddr(settingText(r.Config.Keys, "listen"),
			settingText(r.Config.Keys, "advertise")))
		newHost, _, _ := net.SplitHostPort(r.listen)
		newIP, _ := netip.ParseAddr(newHost)
		hasSpecificIP := newIP.IsValid() && !newIP.IsUnspecified()
		if host != oldHost || !hasSpecificIP {
			return oldValue + " is no address of this machine", nil
		}
		if newHost != host { // if equal, keep the setting: the machine has yet to be given that address
			s.Value = strconv.Quote(net.JoinHostPort(newHost, port))
			r.Changed = append(r.Changed, Note{Topic: label, Text: fmt.Sprintf("%s is now %s", oldValue, s.Text())})
		}
	}
	return "", nil
}

// toNewDataDir maps a path inside the old data directory (r.Data) to the new one (r.dir). It returns any other path
// unchanged.
func (r *restorer) toNewDataDir(path string) string {
	if within, err := filepath.Rel(r.Data, path); err == nil && filepath.IsLocal(within) {
		return filepath.Join(r.dir, within)
	}
	return path
}

// restoreReferencedFile restores a file or directory that the configuration referred to. It writes to path, or below
// config.d if path is outside the data directory. It returns the path used, or "" if the backup does not have the file.
func (r *restorer) restoreReferencedFile(oldPath, path string) (string, error) {
	if within, err := filepath.Rel(r.dir, path); err != nil || !filepath.IsLocal(within) {
		path = filepath.Join(r.dir, referencedDir, filepath.Clean(string(filepath.Separator)+oldPath))
	}
	restoredPath := ""
	// Restore every item of the backup that is oldPath itself, or a file below it.
	for item := range r.contents.Items {
		name, isReferenced := strings.CutPrefix(item, prefixReferenced)
		if within, err := filepath.Rel(oldPath, name); isReferenced && err == nil && filepath.IsLocal(within) {
			if complete, err := r.restoreItem(item, filepath.Join(path, within)); !complete {
				return "", err
			}
			restoredPath = path
		}
	}
	return restoredPath, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func hasInterface(name string) bool {
	if name == "" || name == "any" {
		return true
	}
	_, err := net.InterfaceByName(name)
	return err == nil
}

// mayListenOn reports whether this machine may be able to listen on addr. It returns false only if addr has an IP
// address that is certain to belong to none of the machine's interfaces.
func mayListenOn(addr string) bool {
	addrPort, err := netip.ParseAddrPort(addr)
	if err != nil || addrPort.Addr().IsUnspecified() || addrPort.Addr().IsLoopback() {
		return true
	}
	interfaceAddrs, err := net.InterfaceAddrs()
	return err != nil || slices.ContainsFunc(interfaceAddrs, func(a net.Addr) bool {
		p, err := netip.ParsePrefix(a.String())
		return err == nil && p.Addr() == addrPort.Addr().WithZone("")
	})
}
