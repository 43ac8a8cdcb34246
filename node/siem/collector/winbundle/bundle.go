// Package winbundle makes the zip file that connects Windows hosts to a log input: a script that switches on auditing,
// the sender's configuration, and instructions.
package winbundle

import (
	"archive/zip"
	"bytes"
	"crypto/x509"
	"embed"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"strings"
	"text/template"
	"time"

	"fengsui/capture/windows/auditing"
)

//go:embed templates
var templates embed.FS

// ScriptName is the name of the PowerShell script in a bundle.
const ScriptName = "fengsui-setup.ps1"

// byteOrderMark makes Windows PowerShell and Notepad read a file as UTF-8, and not in the system's code page.
const byteOrderMark = "\ufeff"

// Zip returns the bundle for a target.
func Zip(target Target, now time.Time) ([]byte, error) {
	names := []string{"README.txt", ScriptName}
	switch target.Sender {
	case Winlogbeat:
		names = append(names, "winlogbeat.yml")
	case NXLog:
		names = append(names, "nxlog.conf")
	}
	if target.Root != nil {
		names = append(names, "fengsui.pem")
	}
	var buffer bytes.Buffer
	archive := zip.NewWriter(&buffer)
	for _, name := range names {
		text, err := render(name, target)
		if err != nil {
			return nil, err
		}
		file, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: now})
		if err != nil {
			return nil, err
		}
		if name == "README.txt" || name == ScriptName {
			text = byteOrderMark + text
		}
		if _, err := file.Write([]byte(strings.ReplaceAll(text, "\n", "\r\n"))); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return buffer.Bytes(), err
}

// render returns the text of one file of a bundle.
func render(name string, target Target) (string, error) {
	if name == "fengsui.pem" {
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: target.Root.Raw})), nil
	}
	functions := template.FuncMap{
		"powershell":    quotePowerShell,
		"beat":          quoteBeat,
		"base64":        func(c *x509.Certificate) string { return base64.StdEncoding.EncodeToString(c.Raw) },
		"subcategories": auditing.Subcategories,
	}
	parsed, err := template.New(name+".tmpl").Funcs(functions).ParseFS(templates, "templates/"+name+".tmpl")
	if err != nil {
		return "", err
	}
	var text strings.Builder
	err = parsed.Execute(&text, target)
	return text.String(), err
}

// quotePowerShell returns text as a PowerShell string literal. It doubles typographic single quotes too, because
// PowerShell accepts them as the end of the literal.
func quotePowerShell(text string) string {
	return "'" + strings.NewReplacer("'", "''", "‘", "‘‘", "’", "’’", "‚", "‚‚", "‛", "‛‛").Replace(text) + "'"
}

// quoteBeat returns text as a YAML string for Winlogbeat, which expands variables even in quotes, and reads "$$" as a
// dollar sign.
func quoteBeat(text string) string { return fmt.Sprintf("%q", strings.ReplaceAll(text, "$", "$$")) }
