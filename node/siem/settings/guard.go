package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/capture/logs/tail"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/siem/collector"
)

// confinable is implemented by an input's transport (config.Input.Run) if it tails local files. Such a transport can be
// restricted to some paths.
type confinable interface{ Confine(tail.Scope) }

// remoteScope returns the paths that an input created over the network, as from the console, may read. These are the
// configured log directories, without the node's data, configuration and key files.
func remoteScope(cfg *config.Config) tail.Scope {
	console := cfg.Console
	secret := []string{
		cfg.Data, cfg.Path, cfg.PassphraseFile, console.Key,
		console.Certificate, console.PassphraseFile, console.TLCP.SigningKey, console.TLCP.EncryptionKey,
	}
	return tail.Scope{
		Within: console.LogDirectories,
		Except: slices.DeleteFunc(secret, func(path string) bool { return path == "" }),
	}
}

// remoteTypes lists the input types that may be created over the network. The other types make outgoing connections. A
// caller could use them to send the content of a local file to an address of the caller's choice.
func remoteTypes() []string {
	return []string{"syslog", "http", "file", "journald", "suricata", "zeek", "netflow", "snmptrap", "wef", "agent"}
}

// checkRemoteInput refuses an input that would let a console user read files that only the node's operator may read.
// The operator is the person with access to the node's command line. change is the user's request, and in is the input
// that it describes.
func checkRemoteInput(current *state, change api.CollectorChange, in config.Input) error {
	const operatorHint = "the node's operator can do that: fengsui input add"
	if !slices.Contains(remoteTypes(), in.Type) {
		return api.Problemf(api.CodeNotAllowed, operatorHint,
			"an input of type %s connects to other machines, and cannot be set from the console", in.Type)
	}
	// If the request changes an input that was created through the API, find the files that the input names so far.
	var previousFiles map[string]string
	for _, existing := range current.inputs {
		if existing.origin == api.OriginAPI && existing.name == change.Name && existing.input.Type == in.Type {
			previousFiles = existing.input.Files()
		}
	}
	for key, path := range in.Files() {
		// Some settings name a file. Such a setting is accepted only if the request carries the file's text, or if the
		// input already used that path.
		if _, sent := change.Files[key]; path != "" && !sent && path != previousFiles[key] {
			return api.Problemf(api.CodeNotAllowed,
				"send its text under files; to name a file, ask the node's operator",
				"%s cannot name a file of the machine from the console", key)
		}
	}
	scope := remoteScope(current.file) // file is the node's configuration file
	for _, pattern := range localPatterns(in) {
		hasDotDot := slices.Contains(strings.Split(pattern, "/"), "..")
		if hasDotDot || !scope.Allows(existingPrefix(pattern)) {
			return api.Problemf(api.CodeNotAllowed,
				"the node's operator names such directories in console.log_directories",
				"%s is outside the directories whose logs may be read from the console: %s", pattern,
				strings.Join(scope.Within, ", "))
		}
	}
	return nil
}

// localPatterns lists the path patterns that an input reads on this machine.
func localPatterns(in config.Input) (out []string) {
	values := in.Values()
	if _, local := in.Run.(confinable); local {
		list, _ := values["paths"].([]any)
		for _, p := range list {
			out = append(out, fmt.Sprint(p))
		}
	}
	if dir := values.Text("directory"); dir != "" {
		out = append(out, dir)
	}
	return out
}

const wildcards = `*?[\`

// existingPrefix returns the longest prefix of a pattern that has no wildcard and exists.
func existingPrefix(pattern string) string {
	for pattern = filepath.Clean(pattern); pattern != filepath.Dir(pattern); pattern = filepath.Dir(pattern) {
		if _, err := os.Lstat(pattern); err == nil && !strings.ContainsAny(pattern, wildcards) {
			break
		}
	}
	return pattern
}

// checkReadable detects mistakes that would let a file input run without reading anything. A file that does not exist
// yet is not an error. confined means that the input is created over the network, so files outside remoteScope are
// ignored.
func checkReadable(cfg *config.Config, in config.Input, confined bool) error {
	if _, local := in.Run.(confinable); !local {
		return nil
	}
	scope := remoteScope(cfg)
	for _, pattern := range localPatterns(in) {
		dir := filepath.Dir(pattern)
		for strings.ContainsAny(dir, wildcards) {
			dir = filepath.Dir(dir)
		}
		// dir is the deepest directory of the pattern that has no wildcard.
		if err := checkCanOpen(dir); err != nil {
			return err
		}
		if info, err := os.Stat(pattern); err == nil && info.IsDir() {
			return fmt.Errorf("%s is a directory: name the files in it, such as %s", pattern,
				filepath.Join(pattern, "*.log"))
		}
		names, _ := filepath.Glob(pattern) // the pattern is already validated
		// One readable file is enough. Report an error only if none of the eligible files can be opened.
		var openErr error
		for _, name := range names {
			if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
				continue
			}
			if confined && !scope.Allows(name) {
				continue
			}
			openErr = checkCanOpen(name)
			if openErr == nil {
				break
			}
		}
		if openErr != nil {
			return openErr
		}
	}
	return nil
}

// checkCanOpen returns an error if path does not exist, or is a directory or regular file that the node cannot open.
// Other types of file pass without being opened.
func checkCanOpen(path string) error {
	info, err := os.Stat(path)
	if err == nil && (info.IsDir() || info.Mode().IsRegular()) { // opening a named pipe would block
		var f *os.File
		f, err = os.Open(path)
		if err == nil {
			return f.Close()
		}
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("there is no directory %s on the node's machine", path)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the node may not read %s: give its user the right, such as by `setfacl -m u:fengsui:rX`, or by the group adm",
			path)
	}
	return err
}

// checkPortFree returns an error if an input's UDP port is in use. Inputs open their ports as shareable, so two on one
// port would each get only some of the datagrams.
func checkPortFree(in config.Input) error {
	if !listensOnUDP(in) {
		return nil
	}
	socket, err := net.ListenPacket("udp", in.Values().Text("listen"))
	if err != nil {
		return collector.Explain(err) // adds a suggested remedy
	}
	return socket.Close()
}

func listensOnUDP(in config.Input) bool {
	return in.Type == "netflow" || in.Type == "snmptrap" || in.Values().Text("protocol") == "udp"
}
