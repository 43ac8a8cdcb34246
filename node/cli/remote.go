package cli

import (
	"context"
	"errors"
	"fmt"
	"os"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/module/command"
)

// remoteHelp is the text of `fengsui help remote`.
const remoteHelp = `Commands that talk to a node can reach one on another machine, at its console port, with the permissions of an account.

  --server URL, FENGSUI_SERVER    https://host:port
  FENGSUI_CLIENT_ROOT             file with the root certificate to trust: the output of "fengsui site root" on the node for TLS 1.3,
                                  or of "fengsui site root --sm2" for TLCP. Default: this machine's trusted roots
  FENGSUI_CLIENT_TOKEN_FILE       file of mode 0600 with a token, created in the console under your own name
  FENGSUI_CLIENT_TOKEN            or the token itself
  FENGSUI_CLIENT_CERTIFICATE      or a file with an SM2 certificate: fengsui help certificate request
  FENGSUI_CLIENT_KEY              … the file with its key
  FENGSUI_CLIENT_PASSPHRASE_FILE  … and the file with the key's passphrase, if it has one

    export FENGSUI_CLIENT_ROOT=site.pem FENGSUI_CLIENT_TOKEN_FILE=token
    fengsui node status --server https://soc.example.gov.cn:8443
`

func certificateRequestCommand() command.Command {
	return command.Command{
		Name:    "certificate request",
		Args:    "KEY-FILE",
		Summary: "create an SM2 key and a certificate request for remote access",
		Help: `Prints a certificate request for the key in KEY-FILE, which is created if missing (encrypted, if FENGSUI_CLIENT_PASSPHRASE_FILE is set). Paste the
request into the console where you create tokens. You get a certificate with the token's permissions and expiry, which is revoked in the same place.
Unlike a token, the key never leaves this machine. Then see "fengsui help remote".

    fengsui certificate request me.key > me.csr`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 1 /* min */, 1 /* max */, "the file of the key"); err != nil {
				return err
			}
			key, err := loadOrCreateClientKey(e, f.Args[0])
			if err != nil {
				return err
			}
			request, err := tlcp.NewRequest(key)
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, map[string]string{"request": string(request)})
			}
			_, err = e.Stdout.Write(request)
			return err
		},
	}
}

func loadOrCreateClientKey(e command.Env, path string) (*gmcrypto.PrivateKey, error) {
	passphrase, err := command.ReadSecretFile(e, "FENGSUI_CLIENT_PASSPHRASE_FILE")
	if err != nil {
		return nil, err
	}
	key, err := gmcrypto.LoadKey(path, passphrase)
	if !errors.Is(err, os.ErrNotExist) {
		return key, err
	}
	key, err = gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	return key, gmcrypto.SaveKey(path, key, passphrase)
}

func apiCommand() command.Command {
	return command.Command{
		Name: "api", Summary: "print the API's OpenAPI 3.1 document",
		Help: `Describes the API that the console and this command line use: every call, its request and response, and the permission it needs.
Logged-in users get the same document at /api/v1/openapi.json.

    fengsui api > openapi.json`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			if err := command.NewFlags(e).ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			b, err := api.Document(node.Routes)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(e.Stdout, string(b))
			return err
		},
	}
}
