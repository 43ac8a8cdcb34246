package field

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	smbproto "fengsui/capture/proto/smb"
)

// smbText defines a sticky buffer for a field of requests. Need is the progress that a transaction must have reached
// before the field is inspected.
func smbText(get func(t *smbproto.Transaction) []byte, names ...string) Buffer {
	return Buffer{
		Names: names, Dirs: ToServer, Need: After(smbproto.Done),
		Get: func(v *View, _ int, _ []byte) ([]byte, bool) {
			t, ok := v.Tx.(*smbproto.Transaction)
			if !ok {
				return nil, false
			}
			b := get(t)
			return b, len(b) > 0
		},
	}
}

// smb returns the rule keywords of SMB, including those of the DCE/RPC calls in its named pipes.
func smb() Protocol {
	// Files are carried in both directions. Events and Frames list the names that the keywords app-layer-event and
	// frame accept.
	p := Protocol{App: flow.AppSMB, Files: Both, Events: smbproto.Anomalies, Frames: smbproto.Frames}
	p.Buffers = append(rpcBuffers(),
		smbText(func(t *smbproto.Transaction) []byte {
			if !t.Pipe {
				return nil
			}
			return t.Share
		}, "smb.named_pipe", "smb_named_pipe"),
		smbText(func(t *smbproto.Transaction) []byte {
			if t.Pipe {
				return nil
			}
			return t.Share
		}, "smb.share", "smb_share"),
		smbText(func(t *smbproto.Transaction) []byte {
			if t.NTLM == nil {
				return nil
			}
			return t.NTLM.User
		}, "smb.ntlmssp_user"),
		smbText(func(t *smbproto.Transaction) []byte {
			if t.NTLM == nil {
				return nil
			}
			return t.NTLM.Domain
		}, "smb.ntlmssp_domain"),
	)
	p.Tests = append(rpcTests(),
		Test{
			Names: []string{"smb.version"},
			Dirs:  Both,
			Need:  After(smbproto.Begun),
			Value: ValueNeeded,
			Parse: parseSMBVersion,
		},
		Test{
			Names: []string{"smb.cmd"},
			Dirs:  Both,
			Need:  After(smbproto.Begun),
			Value: ValueNeeded,
			Parse: parseSMBCommand,
		},
	)
	return p
}

// parseSMBVersion reads 1 or 2.
func parseSMBVersion(value string) (func(v *View) bool, error) {
	n, err := strconv.ParseUint(strings.TrimSpace(value), 10, 8)
	if err != nil || n != 1 && n != 2 {
		return nil, errors.New("version is neither 1 nor 2")
	}
	return func(v *View) bool {
		t, ok := v.Tx.(*smbproto.Transaction)
		return ok && uint64(t.Version) == n
	}, nil
}

// parseSMBCommand reads a list of command numbers (of either version) and names.
func parseSMBCommand(value string) (func(v *View) bool, error) {
	var wantV1, wantV2 [256]bool
	for _, p := range strings.Split(value, ",") {
		p = strings.ToLower(strings.TrimSpace(p))
		if n, err := strconv.ParseUint(p, 0, 8); err == nil {
			wantV1[n], wantV2[n] = true, true
			continue
		}
		codeV1, ok1 := smbproto.Command1(p)
		codeV2, ok2 := smbproto.Command2(p)
		if !ok1 && !ok2 {
			return nil, fmt.Errorf("%q is not an SMB command", p)
		}
		if ok1 {
			wantV1[codeV1] = true
		}
		if ok2 {
			wantV2[codeV2] = true
		}
	}
	return func(v *View) bool {
		t, ok := v.Tx.(*smbproto.Transaction)
		if !ok || t.Command > 255 {
			return false
		}
		if t.Version == 2 {
			return wantV2[t.Command]
		}
		return wantV1[t.Command]
	}, nil
}
