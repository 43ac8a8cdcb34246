package compromisemod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
	"fengsui/node/module/command"
)

// EvidenceKeyRequest asks for the key of an encrypted evidence file.
type EvidenceKeyRequest struct {
	Head []byte `json:"head" doc:"the first 2,048 bytes of the file"`
}

// EvidenceKey opens one evidence file.
type EvidenceKey struct {
	Key []byte `json:"key"`
}

// OpenEvidenceKey returns the key of an evidence file, whose logs are not masked.
var OpenEvidenceKey = api.Endpoint[api.Body[EvidenceKeyRequest], EvidenceKey]{
	Method:           "POST",
	Path:             routeCheckPrograms + "/evidence-key",
	ID:               "open-evidence-key",
	Need:             user.RightRaw,
	Approval:         user.ApproveRaw,
	RequesterRepeats: true,
	ReadOnly:         true,
	Audited:          true,
	Summary:          "The key of an evidence file that fengsui-check has encrypted for this site",
}

func (m *Module) openEvidenceKey(head []byte) ([]byte, error) {
	key, err := encrypted.OpenKey(head, m.Cred.Sealer)
	if err != nil {
		return nil, api.Problemf(api.CodeRefused, "", "%v", err)
	}
	return key, nil
}

func decryptCommand() command.Command {
	const help = `fengsui-check encrypts its evidence file for the site that has handed it out.
That site reads an upload as it is.
This command writes the zip file for other tools, with its logs unmasked. Only the file's beginning goes to the node.

    fengsui compromised decrypt pc-17.evidence.enc`
	const summary = "decrypt an evidence file that was made for this site"
	return command.ForNode("compromised decrypt", "FILE [--out FILE] [--json]", 1, 1, summary, help,
		func(f *command.Flags) command.Action {
			out := f.String("out", "", "the file to write")
			return func(ctx context.Context, c *api.Client) error {
				path := cmp.Or(*out, strings.TrimSuffix(f.Args[0], encrypted.Suffix)+".zip")
				err := decryptEvidence(ctx, c, f.Args[0], path)
				describe := func(map[string]string) string { return fmt.Sprintln(path) }
				return command.Present(f, map[string]string{"file": path}, err, describe)
			}
		})
}

func decryptEvidence(ctx context.Context, c *api.Client, from, to string) error {
	file, err := os.Open(from)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	head := encrypted.ReadHead(file)
	if !encrypted.HasMagic(head) {
		return encrypted.ErrNotEncrypted
	}
	answer, err := OpenEvidenceKey.Call(ctx, c, api.BodyOf(EvidenceKeyRequest{Head: head}))
	if err != nil {
		return err
	}
	content, err := encrypted.Open(file, info.Size(), answer.Key)
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, content)
	if err := errors.Join(err, out.Close()); err != nil {
		return errors.Join(err, os.Remove(to))
	}
	return nil
}
