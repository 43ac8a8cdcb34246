package collectormod

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"fengsui/federation/durable"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/collector/winbundle"
)

// BundleRequest holds the parameters of a WindowsBundle that do not come from the settings of the log input.
type BundleRequest struct {
	Address string `json:"address" format:"host" maxLength:"253" doc:"the name or IP address at which the hosts reach this node"`
	Token   string `json:"token,omitempty" maxLength:"1024" doc:"one of the input's tokens, if it asks for one"`
}

// WindowsBundle is a zip file whose script and configuration make Windows hosts send their logs to one of this node's
// log inputs.
type WindowsBundle struct {
	Sender string `json:"sender" enum:"wef,winlogbeat,nxlog" doc:"the program that it configures"`
	Zip    []byte `json:"zip"`
}

type bundleInput struct {
	Name string `path:"name" maxLength:"256"`
	Body BundleRequest
}

// makeBundle returns the bundle for one of this node's inputs.
func (m *Module) makeBundle(name string, request BundleRequest) (WindowsBundle, error) {
	settings := winbundle.Request{Host: request.Address, Token: request.Token, TLS: m.CA.TLS}
	// Ask the collector, m.svc, where the input really listens, because its settings may give port 0.
	for _, status := range m.svc.Status() {
		if status.Name == name && len(status.ListenAddrs) > 0 {
			settings.Listening = status.ListenAddrs[0]
		}
	}
	for _, in := range m.svc.Inputs() {
		if in.Name != name {
			continue
		}
		// in.Run is the input's implementation, which holds its settings.
		target, err := winbundle.NewTarget(in.Run, settings)
		if err != nil {
			return WindowsBundle{}, api.Problemf(api.CodeRefused, "", "input %s: %v", name, err)
		}
		content, err := winbundle.Zip(target, time.Now())
		return WindowsBundle{Sender: target.Sender, Zip: content}, err
	}
	return WindowsBundle{}, api.Problemf(api.CodeNotFound, "", "this node has no input %q", name)
}

func bundleCommand() command.Command {
	return command.Command{
		Name:    "input bundle",
		Args:    "NAME ADDRESS FILE [--sender-token FILE] [--yes]",
		Summary: "make the zip file that connects Windows hosts to an input",
		Help: `It holds a script that switches on auditing, and the configuration of event forwarding (for a wef input),
Winlogbeat (http) or NXLog (syslog). ADDRESS is the name or IP address at which the hosts reach this node.
If the input asks for a token, --sender-token names a file that begins with one, such as its tokens_file.

    fengsui input bundle windows soc.example.gov.cn windows.zip` + command.NodeFlagsHelp,
		Run: saveBundle,
	}
}

func saveBundle(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	tokenFile := f.String("sender-token", "", "a file that begins with the token for Winlogbeat")
	c, err := f.ParseAndDial(args, 3, 3, "NAME ADDRESS FILE")
	if err != nil {
		return err
	}
	name, path := f.Args[0], f.Args[2]
	request := BundleRequest{Address: f.Args[1]}
	if *tokenFile != "" {
		request.Token, err = readFirstToken(*tokenFile)
		if err != nil {
			return err
		}
	}
	bundle, err := MakeBundle.Call(ctx, c, bundleInput{Name: name, Body: request})
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); err == nil {
		if err := f.Confirm("The existing file %s will be overwritten by this export.", path); err != nil {
			return err
		}
	}
	return durable.WriteFile(path, bundle.Zip, 0o600)
}

// readFirstToken returns the first word of a file that is not in a comment.
func readFirstToken(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	for line := range bytes.Lines(bytes.TrimPrefix(text, []byte("\ufeff"))) {
		if words := bytes.Fields(line); len(words) > 0 && words[0][0] != '#' {
			return string(words[0]), nil
		}
	}
	return "", fmt.Errorf("%s contains no token", path)
}
