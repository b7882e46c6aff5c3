//! Fills in the manual's recipe for a trusted pipeline.

mod downloads;
mod trust;

pub use downloads::DownloadFolder;
pub(crate) use trust::variable_for;
pub(crate) use trust::{Trust, Verifier};

use governance::CodeHost;
use governance::delivery::pipelines::TrustedPipeline;
use governance::wire::directory::EnvironmentView;

use crate::components::settings::target_flags;
use crate::manual::FILES;

/// The change that a recipe's job makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecipeKind {
    Release,
    Terraform,
    ArgoCd,
}

pub(crate) struct Recipe {
    /// The file's path in the user's repository.
    pub path: &'static str,
    pub text: String,
}

impl Recipe {
    pub fn new(
        kind: RecipeKind,
        pipeline: &TrustedPipeline,
        server_url: &str,
        target: Option<&EnvironmentView>,
    ) -> Self {
        let (project, environment) = target.map_or(("api", "production"), |one| (&one.project.name, &one.name));
        let (source, path) = match (kind, pipeline.host) {
            (RecipeKind::Release, CodeHost::GitHub) => {
                ("docs/integrations/github-actions.yml", ".github/workflows/deploy.yml")
            }
            (RecipeKind::Release, CodeHost::GitLab) => ("docs/integrations/gitlab-ci.yml", ".gitlab-ci.yml"),
            (RecipeKind::Terraform, CodeHost::GitHub) => {
                ("docs/integrations/terraform-github-actions.yml", ".github/workflows/terraform.yml")
            }
            (RecipeKind::Terraform, CodeHost::GitLab) => {
                ("docs/integrations/terraform-gitlab-ci.yml", ".gitlab-ci.yml")
            }
            (RecipeKind::ArgoCd, CodeHost::GitHub) => {
                ("docs/integrations/argocd-github-actions.yml", ".github/workflows/sync.yml")
            }
            (RecipeKind::ArgoCd, CodeHost::GitLab) => ("docs/integrations/argocd-gitlab-ci.yml", ".gitlab-ci.yml"),
        };
        let bytes = FILES.iter().find(|file| file.path == source).map(|file| (file.read)()).unwrap_or_default();
        let mut text = String::from_utf8_lossy(&bytes).replace("https://countersign.example.com", server_url);
        if is_local(server_url) {
            text = text.replace(" --proto =https", "");
        }
        text = text.replace(&target_flags(None), &target_flags(target));
        // An Application and its folder are usually named like the project.
        text = text.replace("APP: api", &format!("APP: {}", quoted(project)));
        text = text.replace("[\"api/**", &format!("[\"{project}/**"));
        if let Some(pattern) = &pipeline.environment {
            let name = if pattern.contains('*') { environment } else { pattern };
            // GitHub would expand this instead of reading it as a name.
            if !name.contains("${{") {
                text = text.replace("# environment: production", &format!("environment: {}", quoted(name)));
            }
        }
        if let Some(pattern) = &pipeline.branch {
            text = with_trigger(&text, pipeline.host, pattern);
        }
        Self { path, text }
    }

    /// Frees the runner early, for a server that re-runs the job.
    pub fn with_short_wait(self) -> Self {
        Self { text: self.text.replace("--timeout 2h", "--timeout 5m"), ..self }
    }
}

/// Whether only this machine reaches the server, so that a download needs no HTTPS.
pub(crate) fn is_local(server_url: &str) -> bool {
    let host = server_url.strip_prefix("http://").and_then(|rest| rest.split([':', '/']).next());
    matches!(host, Some("127.0.0.1" | "localhost"))
}

/// Makes the recipe run for the trusted branches or tags. In their pattern, `*` also matches a slash.
fn with_trigger(text: &str, host: CodeHost, pattern: &str) -> String {
    let (kind, variable, name) = match pattern.strip_prefix("refs/tags/") {
        Some(name) => ("tags", "$CI_COMMIT_TAG", name),
        None => ("branches", "$CI_COMMIT_BRANCH", pattern.trim_start_matches("refs/heads/")),
    };
    if host == CodeHost::GitHub {
        return text.replace("branches: [main]", &format!("{kind}: [{}]", quoted(&name.replace('*', "**"))));
    }
    let escape = |character: char| match character {
        '*' => ".*".to_owned(),
        _ if character.is_ascii_punctuation() && !"-_".contains(character) => format!("\\{character}"),
        _ => character.to_string(),
    };
    let rule = if name.contains('*') {
        format!("{variable} =~ /^{}$/", name.chars().map(escape).collect::<String>())
    } else {
        format!("{variable} == {}", quoted(name))
    };
    text.replace("$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH", &rule)
}

/// A JSON string is also one in YAML.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn environment(name: &str) -> EnvironmentView {
        EnvironmentView {
            id: uuid::Uuid::max(),
            project: governance::wire::Ref::new(uuid::Uuid::nil(), "shop"),
            name: name.to_owned(),
            cluster: None,
            freeze: None,
            aliases: Vec::new(),
            labels: Default::default(),
            inherited_labels: Default::default(),
            counts_as: None,
        }
    }

    #[test]
    fn name_that_would_not_stay_text_gives_way_to_the_id() {
        for name in ["${{ github.sha }}", "-old"] {
            let flags = target_flags(Some(&environment(name)));
            assert_eq!(flags, format!("--project shop --environment {}", uuid::Uuid::max()));
        }
    }

    #[test]
    fn recipe_has_the_trusted_names_in_few_lines() {
        for (host, branch, trigger) in [
            (CodeHost::GitHub, "release/*", r#"branches: ["release/**"]"#),
            (CodeHost::GitHub, "refs/tags/v*", r#"tags: ["v**"]"#),
            (CodeHost::GitLab, "trunk", r#"$CI_COMMIT_BRANCH == "trunk""#),
            (CodeHost::GitLab, "refs/tags/v1.*", r"$CI_COMMIT_TAG =~ /^v1\..*$/"),
        ] {
            let pipeline = TrustedPipeline {
                host,
                issuer: host.issuer().to_owned(),
                repository: "acme/shop".into(),
                branch: Some(branch.into()),
                environment: Some("live".into()),
                allow_outside_events: None,
            };
            for kind in [RecipeKind::Release, RecipeKind::Terraform, RecipeKind::ArgoCd] {
                let text =
                    Recipe::new(kind, &pipeline, "https://approve.acme.test", Some(&environment("prod eu"))).text;
                let lines = Vec::from_iter(
                    text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')),
                );
                let target = "--project shop --environment 'prod eu'";
                for part in [trigger, target, r#"environment: "live""#, "https://approve.acme.test", "--proto =https"] {
                    assert!(lines.iter().any(|line| line.contains(part)), "{part}: {text}");
                }
                assert!(lines.len() <= 30 && !text.contains("example.com"), "{text}");
                assert!(!text.contains("APP: api") && !text.contains("api/**"), "{text}");
            }
        }
    }
}
