package field

import (
	"errors"
	"strings"

	"fengsui/capture/flow"
	ftpproto "fengsui/capture/proto/ftp"
)

// ftpDataCommand parses the value of the rule keyword ftpdata_command, and returns a test for transfers of that kind.
func ftpDataCommand(value string) (func(v *View) bool, error) {
	want := strings.ToUpper(value)
	if want != "RETR" && want != "STOR" {
		return nil, errors.New("want retr or stor")
	}
	return func(v *View) bool { return v.Tx.(*ftpproto.DataTransaction).Command == want }, nil
}

// ftpData returns the rule keywords for FTP data connections.
func ftpData() Protocol {
	return Protocol{
		App: flow.AppFTPData,
		Tests: []Test{
			{
				Names: []string{"ftpdata_command"},
				Dirs:  Both,
				Need:  After(ftpproto.Commanded), // testable once the transfer has begun
				Value: ValueNeeded,
				Parse: ftpDataCommand,
			},
		},
		Files: Both, // the file keywords apply in both directions
	}
}
