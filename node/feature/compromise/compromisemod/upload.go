package compromisemod

import (
	"context"
	"errors"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/compromise/filecheck"
	"fengsui/node/module/command"
)

// CheckUpload is a request to check a file from a machine that may be compromised. Neither the file nor the result is
// stored.
type CheckUpload struct {
	Name    string `json:"name" minLength:"1" maxLength:"1024"`
	Content []byte `json:"content" doc:"an EVTX file, a log, a capture, or an archive of these; at most 32 MiB"`
	Lang    string `json:"lang,omitempty" enum:"zh,en" doc:"of the report; default: en"`

	Modified time.Time `json:"modified,omitzero" required:"false" doc:"when the file was last changed; a clue to its year"`
	Year     int       `json:"year,omitempty" doc:"of the last line of each log that names none; default: a guess"`
	Zone     string    `json:"zone,omitempty" pattern:"^([+-][0-9]{2}:[0-9]{2}|UTC)$" doc:"of times that name none; default: a guess"`
}

// CheckAnswer is the result of checking an upload.
type CheckAnswer struct {
	Result filecheck.CheckResult `json:"result"`
	Report string                `json:"report" doc:"the result as one HTML file"`
}

// Check is the endpoint that runs all built-in detections on an uploaded file. BodyMax exceeds the file's size limit,
// because the request carries the file in base64.
var Check = api.Endpoint[api.Body[CheckUpload], CheckAnswer]{
	Method:      "POST",
	Path:        routeCompromised + "/check",
	ID:          "check-host-files",
	Need:        user.RightTriage,
	Audited:     true,
	ReadOnly:    true,
	LongRunning: true,
	BodyMax:     filecheck.MaxUploadBytes * 3 / 2,
	Summary:     "Check the logs or captures of a suspect machine, without raising alerts",
}

const hintUseCommand = "run `fengsui compromised check`, which has no such limit"

func (m *Module) checkUpload(ctx context.Context, in *api.Body[CheckUpload]) (CheckAnswer, error) {
	if !m.checking.TryLock() {
		return CheckAnswer{}, api.Problemf(api.CodeBusy, "try again when it has ended", "another upload is being checked")
	}
	defer m.checking.Unlock()
	cfg := filecheck.Config{HomeNet: m.Config.HomeNet, Vars: m.Config.Vars, Year: in.Body.Year, Zone: in.Body.Zone}
	if err := cfg.CheckClock(); err != nil {
		return CheckAnswer{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	upload := filecheck.Upload{Name: in.Body.Name, Modified: in.Body.Modified, Content: in.Body.Content}
	result, err := filecheck.CheckInSandbox(ctx, cfg, upload)
	if errors.Is(err, filecheck.ErrUploadSize) || errors.Is(err, filecheck.ErrLimits) {
		return CheckAnswer{}, api.Problemf(api.CodeBadRequest, hintUseCommand, "%v", err)
	}
	if err != nil {
		return CheckAnswer{}, err
	}
	var report strings.Builder
	err = result.WriteReport(&report, in.Body.Lang, m.Version)
	return CheckAnswer{Result: result, Report: report.String()}, err
}

// checkChildCommand returns the hidden command that CheckInSandbox runs as its confined child process.
func checkChildCommand() command.Command {
	return command.Command{
		Name:   filecheck.ChildCommand,
		Hidden: true,
		Run: func(_ context.Context, e command.Env, _ []string) error {
			return filecheck.ServeChild(e.Stdin, e.Stdout)
		},
	}
}
