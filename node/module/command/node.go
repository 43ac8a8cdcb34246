package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/storage/format"
)

// AtNode completes cmd as a command that calls a node. It is a variant of the function ForNode, for a command that
// takes no argument or exactly one. argUsage describes that argument, or is "" if there is none. declare adds the
// command's flags and returns its action.
func AtNode(cmd Command, argUsage string, declare func(f *Flags) Action) Command {
	cmd.Help += NodeFlagsHelp
	cmd.Run = func(ctx context.Context, e Env, args []string) error {
		f := NewFlags(e).ForNode()
		argCount := 0
		if argUsage != "" {
			argCount = 1
		}
		action := declare(f)
		c, err := f.ParseAndDial(args, argCount, argCount, argUsage)
		if err != nil {
			return err
		}
		return action(ctx, c)
	}
	return cmd
}

// ConfigFlags are the flags that set or override configuration keys.
type ConfigFlags struct {
	Values map[string]string // by key path
}

// Declare adds a flag for each common configuration key, and --set.
func (c *ConfigFlags) Declare(f *Flags) {
	for name, path := range map[string]string{
		"site":      "site",
		"name":      "name",
		"node":      "node",
		"listen":    "listen",
		"advertise": "advertise",
		"enforce":   "enforce.mode",
	} {
		f.Func(name, "sets "+path, func(v string) error { c.Values[path] = v; return nil })
	}
	f.BoolFunc("probe", "sets probe", func(v string) error { c.Values["probe"] = v; return nil })
	c.DeclareSet(f)
}

// DeclareSet adds only --set KEY=VALUE.
func (c *ConfigFlags) DeclareSet(f *Flags) {
	f.Func("set", "sets any key: KEY=VALUE", func(v string) error {
		path, value, ok := strings.Cut(v, "=")
		if !ok {
			return errors.New("want KEY=VALUE")
		}
		c.Values[path] = value
		return nil
	})
}

// ConfigEnviron returns the environment without FENGSUI_DATA, which for these commands selects the target node instead
// of overriding a configuration key.
func ConfigEnviron(e Env) []string {
	var out []string
	for _, kv := range e.Environ {
		if !strings.HasPrefix(kv, "FENGSUI_DATA=") {
			out = append(out, kv)
		}
	}
	return out
}

// ConfigPath returns the path of the target node's configuration file. The --config flag comes first. If neither
// --config nor --data is given, the path in the environment is used. The default is the file in the data directory.
func (f *Flags) ConfigPath() (string, error) {
	path := *f.Config
	if path == "" && *f.dataDir == "" {
		path = f.Env.Getenv(config.EnvConfig)
	}
	// With --server there is no local file, so continue to DataDir, which returns the usage error.
	if path != "" && *f.server == "" {
		return path, nil
	}
	dir, err := f.DataDir()
	return filepath.Join(dir, config.FileName), err
}

// LoadConfig loads the target node's configuration, with overrides from the environment and flags.
func (f *Flags) LoadConfig(flags ConfigFlags) (*config.Config, error) {
	path, err := f.ConfigPath()
	if err != nil {
		return nil, err
	}
	overrides := config.Overrides{Environ: ConfigEnviron(f.Env), Flags: flags.Values}
	cfg, err := config.Load(path, overrides, f.Env.Transports)
	// Loading may have failed because a newer release wrote the file, with keys that this release does not know.
	// format.Check then rejects the data directory as too new, which is the more useful error. Peek finds that
	// directory even if the file is invalid.
	if err != nil {
		if dir := config.Peek(path, overrides, f.Env.Transports).Data; dir != "" {
			return nil, cmp.Or(format.Check(dir), err)
		}
	}
	return cfg, err
}

// Action is the body of a command. It runs once the flags are parsed and the target node is selected.
type Action func(ctx context.Context, c *api.Client) error

// ForNode returns a command that calls a node and takes minArgs to maxArgs arguments. The command gets the flags that
// select the node from the method Flags.ForNode. declare adds the command's own flags and returns its action.
func ForNode(name, argsUsage string, minArgs, maxArgs int, summary, help string, declare func(*Flags) Action) Command {
	return Command{
		Name:    name,
		Args:    argsUsage,
		Summary: summary,
		Help:    help + NodeFlagsHelp,
		Run: func(ctx context.Context, e Env, args []string) error {
			f := NewFlags(e).ForNode()
			action := declare(f)
			// The usage error names only the required arguments, which come before the first " [".
			c, err := f.ParseAndDial(args, minArgs, maxArgs, strings.Split(argsUsage, " [")[0])
			if err != nil {
				return err
			}
			return action(ctx, c)
		},
	}
}

// remoteNode returns the URL of the target node, or "" for a node on this machine. Flags take precedence over the
// environment.
func (f *Flags) remoteNode() (string, error) {
	switch {
	case *f.dataDir == "" && *f.Config == "":
		return cmp.Or(*f.server, f.Env.Getenv("FENGSUI_SERVER")), nil
	case *f.server != "":
		return "", Usagef("--server means another node than --data or --config: give one of them")
	}
	return "", nil
}

// remoteClient returns a client for a node on another machine. It reads secrets from files and the environment, because
// command-line arguments are visible to every user of the machine.
func remoteClient(e Env, url string) (_ *api.Client, err error) {
	r := api.Remote{URL: url}
	if file := e.Getenv("FENGSUI_CLIENT_ROOT"); file != "" {
		r.Roots, err = os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read FENGSUI_CLIENT_ROOT: %w", err)
		}
		// PlainText converts a file that was saved in another text encoding to UTF-8.
		r.Roots = usertext.PlainText(r.Roots)
	}
	token, err := ReadSecretFile(e, "FENGSUI_CLIENT_TOKEN_FILE")
	if err != nil {
		return nil, err
	}
	r.Token = cmp.Or(strings.TrimSpace(string(usertext.PlainText(token))), e.Getenv("FENGSUI_CLIENT_TOKEN"))
	certificate := e.Getenv("FENGSUI_CLIENT_CERTIFICATE")
	key := e.Getenv("FENGSUI_CLIENT_KEY")
	switch {
	case certificate != "" && key != "":
		passphrase, err := ReadSecretFile(e, "FENGSUI_CLIENT_PASSPHRASE_FILE")
		if err != nil {
			return nil, err
		}
		r.Credential, err = tlcp.LoadCredential(certificate, key, passphrase)
		if err != nil {
			return nil, err
		}
	case r.Token == "":
		return nil, api.Problemf(api.CodeBadRequest, "see `fengsui help remote`",
			"a node on another machine requires a token, or a certificate and its key")
	}
	return api.NewRemoteClient(r)
}

// ReadSecretFile reads the file named by an environment variable, if the variable is set.
func ReadSecretFile(e Env, variable string) ([]byte, error) {
	return config.ReadSecret(variable, e.Getenv(variable))
}

// ParseAndDial calls ParseArgs and then Client.
func (f *Flags) ParseAndDial(args []string, minArgs, maxArgs int, argsUsage string) (*api.Client, error) {
	if err := f.ParseArgs(args, minArgs, maxArgs, argsUsage); err != nil {
		return nil, err
	}
	return f.Client()
}
