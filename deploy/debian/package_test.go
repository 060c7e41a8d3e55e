package debian_test

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"odradek/node/config"
)

func TestAReleaseIsBuiltWithTheGoOfTheImage(t *testing.T) {
	t.Setenv("DIST", t.TempDir())
	shell(t, `printf 'echo "$GOTOOLCHAIN" >"$DIST/version"; exit 1' >"$DIST/go"
		GO="sh $DIST/go" VERSION=1.2.3 ../release.sh || true
		grep -F "golang:$(sed s/^go// "$DIST/version")-" ../../Containerfile`)
}

func TestAReleaseHasItsVersionAndAValidUnit(t *testing.T) {
	requirePrograms(t, "dpkg-deb", "systemd-analyze")
	t.Setenv("DIST", t.TempDir())
	t.Setenv("ARCH", runtime.GOARCH)
	shell(t, `RELEASE_GO=local VERSION=1.2.3 PLATFORMS=linux/$ARCH ../release.sh`)

	t.Chdir(os.Getenv("DIST"))
	shell(t,
		`sha256sum -c odradek_1.2.3.sha256; tar xf odradek_1.2.3_linux_$ARCH.tar.gz; `+
			`dpkg-deb -x odradek_1.2.3_$ARCH.deb root`)
	for script, want := range map[string]string{
		`odradek_1.2.3_linux_$ARCH/odradek version`: "odradek 1.2.3 ",
		`root/usr/bin/odradek --version`:            "odradek 1.2.3 ",
		`dpkg-deb -f *.deb Version`:                 "1.2.3\n",
		`dpkg-deb -I *.deb conffiles`:               "/etc/odradek/server.properties\n",
	} {
		if got := shell(t, script); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}

	// An unknown key or an invalid value is only a warning, so any output counts.
	shell(t, `cp /lib/systemd/system/*.target root/usr/lib/systemd/system/`)
	if out := shell(t, `systemd-analyze verify --root="$PWD/root" odradek.service`); out != "" {
		t.Errorf("systemd-analyze verify:\n%s", out)
	}
}

func TestThePackagedConfigurationLoadsWithoutWarnings(t *testing.T) {
	settings, err := config.Parse(shell(t, "cat server.properties"))
	if err != nil {
		t.Fatal(err)
	}
	if _, warnings, err := config.Load(settings, nil); err != nil || len(warnings) > 0 {
		t.Errorf("error %v, warnings %v", err, warnings)
	}
}

// requirePrograms skips the test if a program is missing, unless DEPLOY_REQUIRED is set.
func requirePrograms(t *testing.T, names ...string) {
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil && os.Getenv("DEPLOY_REQUIRED") == "" {
			t.Skip(err)
		}
	}
}

// shell returns the output of a script, which must succeed.
func shell(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.Command("sh", "-ec", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}
