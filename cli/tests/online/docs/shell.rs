//! Runs documentation snippets in a temporary directory with the files and variables they expect.

use super::snippets;
use crate::process::Sandbox;
use std::fs;
use std::os::unix::fs::symlink;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

/// Programs that tests can't run. The `stand-in` script replaces them.
const STUBBED_PROGRAMS: [&str; 10] = [
    "bin/argocd",
    "bin/countersign-server",
    "bin/kubectl",
    "bin/kustomize",
    "bin/sleep",
    "bin/terraform",
    "deploy.sh",
    "render.sh",
    "script/serve",
    "script/test",
];

/// Variables that snippets expect from their CI system or from earlier snippets.
const ENV_VARS: [(&str, &str); 23] = [
    ("APP", "api"),
    ("GITHUB_SHA", "1fbefb3"),
    ("COUNTERSIGN_TOKEN", "csn_secret"),
    ("COUNTERSIGN_READ_TOKEN", "csn_secret"),
    ("TOKEN", "csn_secret"),
    ("KEY", "job-7"),
    ("REASON", "Fix checkout"),
    ("PROJECT", "api"),
    ("ENVIRONMENT", "production"),
    ("JOB", "7b1d6c0e"),
    ("GITLAB_CI", "true"),
    ("CI_PROJECT_ID", "3"),
    ("CI_COMMIT_SHA", "1fbefb3"),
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

pub struct SnippetShell(Sandbox);

impl SnippetShell {
    pub fn new() -> Self {
        let sandbox = Sandbox::new();
        for folder in ["bin", "script"] {
            fs::create_dir(sandbox.path(folder)).unwrap();
        }
        symlink(env!("CARGO_BIN_EXE_countersign"), sandbox.path("bin/countersign")).unwrap();
        for name in STUBBED_PROGRAMS {
            symlink(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/online/docs/stand-in"), sandbox.path(name)).unwrap();
        }
        let export = snippets::first_code_block("docs/reference/audit-format.md", "jsonl");
        for (name, text) in [
            ("release.yaml", "image: api:1.4.2\n"),
            ("live.yaml", "image: api:1.4.1\n"),
            ("ca-certificates.crt", "certificates\n"),
            ("company-ca.pem", "certificate\n"),
            ("policies.yaml", &snippets::code_block_starting_with("docs/reference/policy-files.md", "policies:")),
            ("cases.yaml", &snippets::code_block_starting_with("docs/reference/policy-files.md", "organization:")),
            ("export.jsonl", &export),
            ("last-month.jsonl", &export),
            ("key.pem", &snippets::first_code_block("docs/reference/audit-format.md", "pem")),
        ] {
            sandbox.write_file(name, text);
        }
        Self(sandbox)
    }

    /// Starts a script in Bash, pointed at the server at `url`.
    pub fn start(&self, url: &str, options: &[&str], script: &str) -> Child {
        // Replace the demo URL, the token placeholder and system directories.
        let script = script.replace("http://127.0.0.1:3000", url).replace("csn_…", "csn_secret");
        let script = script.replace("/etc/countersign/", "").replace("/etc/ssl/certs/", "");
        // `script/try-pipelines` tests the download, which needs HTTPS.
        let download = r#"curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)""#;
        let script = script.replace(download, "ln -sf bin/countersign");
        let download = download.replace("-o countersign", "--create-dirs -o .bin/countersign");
        let script = script.replace(&download, "mkdir -p .bin; ln -sf ../bin/countersign .bin");
        let download =
            r#"curl -fsS --retry 5 --create-dirs -o .bin/argocd "https://$ARGOCD_SERVER/download/argocd-linux-amd64""#;
        let script = script.replace(download, "ln -sf ../bin/argocd .bin");
        let path = format!("{}:{}", self.0.path("bin").display(), std::env::var("PATH").unwrap());
        let mut shell = Command::new("bash");
        shell.args(options).args(["-c", &script]).current_dir(self.0.path("")).envs(ENV_VARS);
        shell
            .env("PATH", path)
            .env("HOME", self.0.path(""))
            .env("COUNTERSIGN_URL", url)
            .env("api", format!("{url}/api/v1"));
        for name in [
            "GITHUB_ACTIONS",
            "GITHUB_STEP_SUMMARY",
            "COUNTERSIGN_CA_FILE",
            "XDG_CONFIG_HOME",
            "GATE_KEY",
            "GATE_TIMEOUT",
        ] {
            shell.env_remove(name);
        }
        // Use a new process group, so that `kill_process_group` also reaches the shell's children.
        shell.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    pub fn deployment_count(&self) -> usize {
        self.0.read("deployments").unwrap_or_default().lines().count()
    }
}

/// Kills the shell and every process that it started.
pub fn kill_process_group(shell: &Child) {
    Command::new("kill").args(["-KILL", "--", &format!("-{}", shell.id())]).status().unwrap();
}
