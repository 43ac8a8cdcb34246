package compromisemod

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/machinecheck/checkstore"
	"fengsui/node/feature/machinecheck/evidencefile/encrypted"
	"fengsui/node/feature/machinecheck/filecheck"
	"fengsui/node/module/command"
	"fengsui/node/siem/sensor"
	"fengsui/node/soc/cases"
)

// RouteCheckUpload takes a file to check as the body of the request.
const RouteCheckUpload = api.Prefix + "/check-upload"

const (
	maxInlineBytes = 32 << 20 // of a file that is sent within JSON
	// minFreeDiskBytes is the space that a check leaves on the node's disk, beyond a configured limits.free_disk.
	minFreeDiskBytes = 1 << 30
)

// CheckUpload is a request to check a small file from a machine that may be compromised.
type CheckUpload struct {
	Name    string `json:"name" minLength:"1" maxLength:"1024"`
	Content []byte `json:"content" doc:"an EVTX file, a log, a capture, or an archive of these; at most 32 MiB"`
	Lang    string `json:"lang,omitempty" enum:"zh,en" doc:"of the report; default: en"`

	Modified time.Time `json:"modified,omitzero" required:"false" doc:"when the file was last changed; a clue to its year"`
	Year     int       `json:"year,omitempty" doc:"of the last line of each log that names none; default: a guess"`
	Zone     string    `json:"zone,omitempty" pattern:"^([+-][0-9]{2}:[0-9]{2}|UTC)$" doc:"of times that name none; default: a guess"`
}

// CheckOptions describes a file that is sent to RouteCheckUpload.
type CheckOptions struct {
	Name string `query:"name" required:"true" minLength:"1" maxLength:"1024" doc:"of the file"`
	Lang string `query:"lang" enum:"zh,en" doc:"of the report; default: en"`

	Modified time.Time `query:"modified" doc:"when the file was last changed; a clue to its year"`
	Year     int       `query:"year" doc:"of the last line of each log that names none; default: a guess"`
	Zone     string    `query:"zone" pattern:"^([+-][0-9]{2}:[0-9]{2}|UTC)$" doc:"of times that name none; default: a guess"`
}

type checkStream struct {
	CheckOptions
	api.UploadBody
}

// CheckAnswer is the result of checking an upload.
type CheckAnswer struct {
	Result filecheck.CheckResult `json:"result"`
	Report string                `json:"report" doc:"the result as one HTML file"`
	Token  []byte                `json:"token,omitempty" doc:"send it back to keep the result; absent if that is too large"`
}

// CheckStatusInput is the input of [CheckStatus].
type CheckStatusInput struct {
	Bytes int64 `query:"bytes" minimum:"0" doc:"if given, the call is refused as an upload of this size would be"`
}

// CheckProgress says how far the node is with the check of an upload.
type CheckProgress struct {
	Running bool `json:"running"`
	Percent int  `json:"percent" doc:"of the file that has been checked"`
}

// Check is the endpoint that runs all built-in detections on a small file. BodyMax exceeds the file's size limit,
// because the request carries the file in base64.
var Check = api.Endpoint[api.Body[CheckUpload], CheckAnswer]{
	Method:      "POST",
	Path:        routeCompromised + "/check",
	ID:          "check-host-files",
	Need:        user.RightTriage,
	Audited:     true,
	ReadOnly:    true,
	LongRunning: true,
	BodyMax:     maxInlineBytes * 3 / 2,
	Summary:     "Check the logs or captures of a suspect machine, without raising alerts",
}

var checkStreamed = api.Operation{
	Method:   "POST",
	Path:     RouteCheckUpload,
	ID:       "upload-host-files",
	Need:     user.RightTriage,
	Audited:  true,
	ReadOnly: true,
	BodyMax:  filecheck.MaxUploadBytes,
	Summary:  "Check a large file of a suspect machine, without raising alerts",
	Description: "The body is an EVTX file, a log, a capture, an evidence file, or an archive of these, of at most 8 GiB. " +
		"The request must have a Content-Length. The file is not kept.",
}

// CheckStatus returns the progress of the running check. A client that is refused while it sends a file may never read
// why, so it asks here first.
var CheckStatus = api.Endpoint[CheckStatusInput, CheckProgress]{
	Method:  "GET",
	Path:    RouteCheckUpload,
	ID:      "check-upload-status",
	Need:    user.RightTriage,
	Summary: "How far the node is with a check, or whether it would take a file of some size",
}

// runningCheck is the state of the one check that a node runs at a time.
type runningCheck struct {
	isRunning atomic.Bool
	percent   atomic.Int64
}

func (m *Module) uploadRoutes(r *api.Router) {
	api.Handle(r, tag, Check, func(ctx context.Context, in *api.Body[CheckUpload]) (CheckAnswer, error) {
		u := &in.Body
		if len(u.Content) == 0 || len(u.Content) > maxInlineBytes {
			return CheckAnswer{}, api.Problemf(api.CodeBadRequest, "send a larger file to /api/v1/check-upload",
				"a file to check must be 1 byte to 32 MiB")
		}
		options := CheckOptions{Name: u.Name, Lang: u.Lang, Modified: u.Modified, Year: u.Year, Zone: u.Zone}
		return m.checkFile(ctx, options, bytes.NewReader(u.Content), int64(len(u.Content)))
	})
	api.HandleUpload(r, tag, checkStreamed, func(ctx context.Context, in *checkStream) (CheckAnswer, error) {
		if in.Size() < 0 {
			return CheckAnswer{}, api.Problemf(api.CodeBadRequest, "", "the request must have a Content-Length")
		}
		return m.checkFile(ctx, in.CheckOptions, in, in.Size())
	})
	api.Handle(r, tag, CheckStatus, func(_ context.Context, in *CheckStatusInput) (CheckProgress, error) {
		progress := CheckProgress{Running: m.running.isRunning.Load(), Percent: int(m.running.percent.Load())}
		switch {
		case in.Bytes == 0:
			return progress, nil
		case progress.Running:
			return progress, busyProblem()
		}
		return progress, checkProblem(m.spool().CheckRoom(in.Bytes))
	})
}

// spool uses the data directory, because the system's folder for temporary files may be in memory.
func (m *Module) spool() filecheck.Spool {
	return filecheck.Spool{Dir: m.Config.Data, MinFreeBytes: uint64(minFreeDiskBytes + m.Config.Limits.FreeBytes)}
}

func busyProblem() error {
	return api.Problemf(api.CodeBusy, "try again when it has ended", "another upload is being checked")
}

func checkProblem(err error) error {
	const hint = "run `fengsui compromised check`, which has no such limit"
	switch {
	case errors.Is(err, filecheck.ErrUploadSize), errors.Is(err, filecheck.ErrLimits):
		return api.Problemf(api.CodeBadRequest, hint, "%v", err)
	case errors.Is(err, filecheck.ErrNoRoom):
		return api.Problemf(api.CodeTooLarge, "compress the file, or free some space", "%v", err)
	}
	return err
}

func (m *Module) checkFile(ctx context.Context, o CheckOptions, content io.Reader, size int64) (CheckAnswer, error) {
	homeNet := m.policy.Hooks.Trials.CurrentOptions().HomeNet
	cfg := filecheck.Config{HomeNet: homeNet, Vars: m.Config.Vars, Year: o.Year, Zone: o.Zone}
	if err := cfg.CheckClock(); err != nil {
		return CheckAnswer{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if !m.running.isRunning.CompareAndSwap(false, true) {
		return CheckAnswer{}, busyProblem()
	}
	defer func() {
		m.running.percent.Store(0)
		m.running.isRunning.Store(false)
	}()
	rules, err := m.collectRules(ctx)
	if err != nil {
		return CheckAnswer{}, err
	}
	cfg.Rules = rules
	cfg.Progress = func(percent, _ int64) { m.running.percent.Store(percent) }
	buffered := bufio.NewReaderSize(content, encrypted.MaxHeaderBytes)
	head, _ := buffered.Peek(encrypted.MaxHeaderBytes) // a short upload is reported when it is received
	if encrypted.HasMagic(head) {
		cfg.EvidenceKey, err = m.openEvidenceKey(head)
		if err != nil {
			return CheckAnswer{}, err
		}
	}
	digest := gmcrypto.NewSM3()
	upload := filecheck.Upload{Name: o.Name, Modified: o.Modified, Size: size, Content: io.TeeReader(buffered, digest)}
	result, err := filecheck.CheckInSandbox(ctx, cfg, m.spool(), upload)
	if err != nil {
		return CheckAnswer{}, checkProblem(err)
	}
	who := m.triage.Service.Caller(ctx)
	source := checkstore.CheckSource{
		Name:    o.Name,
		Bytes:   size,
		SM3:     hex.EncodeToString(digest.Sum(nil)),
		Checked: time.Now().UTC(),
		Who:     cases.Person{Name: who.Name, FullName: who.FullName},
		Program: m.Version,
	}
	token, err := m.checks.NewToken(source, result)
	if err != nil && !errors.Is(err, checkstore.ErrTooLarge) {
		return CheckAnswer{}, err
	}
	report, err := renderReport(&source, &result, o.Lang)
	return CheckAnswer{Result: result, Report: report, Token: token}, err
}

func renderReport(source *checkstore.CheckSource, result *filecheck.CheckResult, lang string) (string, error) {
	var report strings.Builder
	err := result.WriteReport(&report, lang, source.Program, source.Checked)
	return report.String(), err
}

// checkChildCommand returns the hidden command that CheckInSandbox runs as its confined child process.
func checkChildCommand() command.Command {
	return command.Command{
		Name:   filecheck.ChildCommand,
		Hidden: true,
		Run: func(_ context.Context, e command.Env, _ []string) error {
			return filecheck.ServeChild(e.Stdin, e.Stdout, sensor.InspectCapture)
		},
	}
}
