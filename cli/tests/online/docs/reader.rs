//! Runs documentation snippets in a temporary directory with the files and variables they expect.

use super::texts;
use crate::process::Place;
use std::fs;
use std::os::unix::fs::symlink;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

/// Programs that tests can't run. The `stand-in` script replaces them.
const STAND_INS: [&str; 9] = [
    "bin/cargo",
    "bin/kubectl",
    "bin/kustomize",
    "bin/sleep",
    "bin/terraform",
    "deploy.sh",
    "script/serve",
    "script/server",
    "script/test",
];

/// Variables that snippets expect from their CI system or from earlier snippets.
const VARIABLES: [(&str, &str); 17] = [
    ("COUNTERSIGN_TOKEN", "csn_secret"),
    ("TOKEN", "csn_secret"),
    ("KEY", "job-7"),
    ("REASON", "Fix checkout"),
    ("PROJECT", "api"),
    ("ENVIRONMENT", "production"),
    ("POD", "gate-7"),
    ("CI_PIPELINE_ID", "7"),
    ("CI_COMMIT_TITLE", "Fix checkout"),
    ("CI_COMMIT_SHORT_SHA", "1fbefb3"),
    ("CI_PIPELINE_URL", "https://ci.example.com/7"),
    ("BUILD_NUMBER", "7"),
    ("BUILD_TAG", "jenkins-api-7"),
    ("BUILD_URL", "https://ci.example.com/7"),
    ("JOB_NAME", "api"),
    ("NO_PROXY", "*"),
    ("no_proxy", "*"),
];

pub struct Reader(Place);

impl Reader {
    pub fn new() -> Self {
        let place = Place::new();
        for folder in ["bin", "script"] {
            fs::create_dir(place.path(folder)).unwrap();
        }
        symlink(env!("CARGO_BIN_EXE_countersign"), place.path("bin/countersign")).unwrap();
        for name in STAND_INS {
            symlink(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/online/docs/stand-in"), place.path(name)).unwrap();
        }
        let export = texts::block("docs/audit-format.md", "jsonl");
        for (name, text) in [
            ("release.yaml", "image: api:1.4.2\n"),
            ("live.yaml", "image: api:1.4.1\n"),
            ("ca-certificates.crt", "certificates\n"),
            ("company-ca.pem", "certificate\n"),
            ("my-policies.test.yaml", &texts::read("governance/tests/files/production-gate.yaml")),
            ("export.jsonl", &export),
            ("last-month.jsonl", &export),
            ("key.pem", &texts::block("docs/audit-format.md", "pem")),
        ] {
            place.file(name, text);
        }
        Self(place)
    }

    /// Starts a script in Bash, pointed at the server at `url`.
    pub fn start(&self, url: &str, options: &[&str], text: &str) -> Child {
        // Replace the demo URL, the token placeholder and system directories.
        let text = text.replace("http://127.0.0.1:3000", url).replace("csn_…", "csn_secret");
        let text = text.replace("/etc/countersign/", "").replace("/etc/ssl/certs/", "");
        let path = format!("{}:{}", self.0.path("bin").display(), std::env::var("PATH").unwrap());
        let mut shell = Command::new("bash");
        shell.args(options).args(["-c", &text]).current_dir(self.0.path("")).envs(VARIABLES);
        shell
            .env("PATH", path)
            .env("HOME", self.0.path(""))
            .env("COUNTERSIGN_URL", url)
            .env("api", format!("{url}/api/v1"));
        for name in ["COUNTERSIGN_CA_FILE", "XDG_CONFIG_HOME", "GATE_KEY", "GATE_TIMEOUT"] {
            shell.env_remove(name);
        }
        // Use a new process group, so that `kill_process_group` also reaches the shell's children.
        shell.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    pub fn deployments(&self) -> usize {
        self.0.read("deployments").unwrap_or_default().lines().count()
    }
}

/// Kills the shell and every process that it started.
pub fn stop(shell: &Child) {
    Command::new("kill").args(["-KILL", "--", &format!("-{}", shell.id())]).status().unwrap();
}
