package field

import (
	"errors"
	"strings"

	"fengsui/capture/flow"
	ftpproto "fengsui/capture/proto/ftp"
)

func ftpOf(v *View) *ftpproto.Transaction { return v.Tx.(*ftpproto.Transaction) }

// ftpCommandBuffer defines a buffer, a named source of bytes that rules can match, for a part of the command line. A
// buffer's Get returns its value number i, and this buffer has only one value.
//
// Need holds the progress that the parser must have reached on the client's side and on the server's, in that order.
// Here the command must have been read, and nothing is required of the server.
func ftpCommandBuffer(name string, get func(t *ftpproto.Transaction) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  ToServer,
		Need:  Need{ftpproto.Commanded, 0},
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			data := get(ftpOf(v))
			return data, data != nil
		},
	}
}

// ftpReplyBuffer defines a buffer with one value for each reply line for which get does not return nil.
func ftpReplyBuffer(name string, get func(r *ftpproto.Reply) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  ToClient,
		Multi: true,
		// More reply lines may follow (Grows), but each line is complete and can be matched at once (Ended).
		Grows: true,
		Ended: alwaysEnded,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if ftpOf(v).Command == nil {
				return nil, false // a greeting is not a reply to a command
			}
			replies := ftpOf(v).Replies
			for k := range replies {
				if data := get(&replies[k]); data != nil {
					if i == 0 {
						return data, true
					}
					i--
				}
			}
			return nil, false
		},
	}
}

// parseFTPMode parses the value of ftp.mode.
func parseFTPMode(value string) (func(v *View) bool, error) {
	var want ftpproto.Mode
	switch strings.ToLower(value) {
	case "active":
		want = ftpproto.Active
	case "passive":
		want = ftpproto.Passive
	default:
		return nil, errors.New("want active or passive")
	}
	return func(v *View) bool { return ftpOf(v).Mode == want }, nil
}

// parseFTPReplyReceived parses the value of ftp.reply_received. It matches only commands, not the greeting.
func parseFTPReplyReceived(value string) (func(v *View) bool, error) {
	var want bool
	switch strings.ToLower(value) {
	case "yes", "on", "true", "1":
		want = true
	case "no", "off", "false", "0":
		want = false
	default:
		return nil, errors.New("want yes, on, no or off")
	}
	return func(v *View) bool {
		t := ftpOf(v)
		hasReply := len(t.Replies) > 0
		return t.Command != nil && hasReply == want
	}, nil
}

// ftp defines the rule keywords of FTP. Tests are the keywords that are neither buffers nor numbers. Frames and Events
// list the names that the keywords frame and app-layer-event accept.
func ftp() Protocol {
	bothSidesDone := After(ftpproto.Done)
	return Protocol{
		App: flow.AppFTP,
		Buffers: []Buffer{
			ftpCommandBuffer("ftp.command", func(t *ftpproto.Transaction) []byte { return t.Command }),
			ftpCommandBuffer("ftp.command_data", func(t *ftpproto.Transaction) []byte { return t.Data }),
			ftpReplyBuffer("ftp.reply", func(r *ftpproto.Reply) []byte { return r.Text }),
			ftpReplyBuffer("ftp.completion_code", func(r *ftpproto.Reply) []byte { return r.Code }),
		},
		Numbers: []Number{{
			Names: []string{"ftp.dynamic_port"}, Dirs: Both, Need: bothSidesDone, Max: 65535,
			Get: func(v *View, i int) (uint64, bool) {
				t := ftpOf(v)
				return uint64(t.Port), i == 0 && t.Port > 0
			},
		}},
		Tests: []Test{
			{Names: []string{"ftp.mode"}, Dirs: Both, Need: bothSidesDone, Value: ValueNeeded, Parse: parseFTPMode},
			{
				Names: []string{"ftp.reply_received"},
				Dirs:  ToClient,
				Need:  bothSidesDone,
				Value: ValueNeeded,
				Parse: parseFTPReplyReceived,
			},
			{
				Names: []string{"ftpbounce"},
				Dirs:  ToServer,
				Need:  Need{ftpproto.Commanded, 0},
				Value: ValueNone,
				Parse: func(string) (func(v *View) bool, error) {
					// Bounce is set if PORT or EPRT names an address that is not the client's.
					return func(v *View) bool { return ftpOf(v).Bounce }, nil
				},
			},
		},
		Frames: ftpproto.Frames,
		Events: ftpproto.Anomalies,
	}
}
