package casesmod

import (
	"archive/zip"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/render"
)

// writeRegisterArchive writes a ZIP archive with a register's table, and the files that this site stores for it.
func writeRegisterArchive(ctx context.Context, w io.Writer, engine CasesPort, caller cases.Caller, r *cases.RecordList) error {
	archive := zip.NewWriter(w)
	create := func(name string, modified time.Time) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified})
	}
	table, err := create(r.ID+".xlsx", time.Now())
	if err != nil {
		return err
	}
	if err := spreadsheet.Write(table, spreadsheet.XLSX, render.Register(r)); err != nil {
		return err
	}
	for _, file := range listStoredFiles(r) {
		stored, err := engine.File(ctx, caller, r.Case, file.SM3)
		if err != nil {
			return err
		}
		entry, err := create("附件/"+render.FileName(file), file.At)
		if err != nil {
			return err
		}
		if _, err := entry.Write(stored.Content); err != nil {
			return err
		}
	}
	return archive.Close()
}

func listStoredFiles(r *cases.RecordList) (files []cases.File) {
	for _, record := range r.Records {
		for _, file := range record.Files {
			isSame := func(other cases.File) bool { return other.SM3 == file.SM3 && other.Name == file.Name }
			if file.StoredHere && !slices.ContainsFunc(files, isSame) {
				files = append(files, file)
			}
		}
	}
	return files
}

func registerAttachCommand() command.Command {
	return command.ForNode("register attach", "REGISTER FILE [--record ID] [--text NOTE] [--json]", 2, 2,
		"attach a report, minutes or a drawing to a record",
		`The file goes to the newest record, unless --record names another. Of a file over 8 MiB, only digest and size are kept.

    fengsui register attach compliance 测评报告.pdf`, func(f *command.Flags) command.Action {
			record := f.String("record", "", "")
			note := f.String("text", "", "")
			return func(ctx context.Context, c *api.Client) error {
				r, err := Register.Call(ctx, c, RecordListInput{ID: f.Args[0]})
				if err != nil {
					return err
				}
				if len(r.Records) == 0 {
					return fmt.Errorf("the register %s has no record to attach a file to: add one first", r.ID)
				}
				if *record == "" {
					*record = r.Records[0].ID
				}
				return attachFile(ctx, f, c, r.Case, cases.Upload{Text: *note, Record: *record})
			}
		})
}
