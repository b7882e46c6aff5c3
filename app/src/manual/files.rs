//! The files of the manual, and the order of its pages.

use std::borrow::Cow;

use super::links;

type ReadFile = fn() -> Cow<'static, [u8]>;

#[cfg(not(debug_assertions))]
macro_rules! reader {
    ($path:literal) => {
        || Cow::Borrowed(include_bytes!(concat!("../../../", $path)))
    };
}

/// Debug builds read from the checkout, so that editing the manual compiles nothing.
#[cfg(debug_assertions)]
macro_rules! reader {
    ($path:literal) => {
        || Cow::Owned(std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../", $path)).expect($path))
    };
}

/// The Markdown source of a manual page.
pub struct PageSource {
    /// The path from the repository's root.
    pub path: &'static str,
    /// The page's group in the table of contents.
    pub group: &'static str,
    /// The page's title in the table of contents.
    pub title: &'static str,
    pub read: ReadFile,
}

impl PageSource {
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&(self.read)()).into_owned()
    }
}

/// An image or example file.
pub struct ManualAsset {
    /// The path from the repository's root.
    pub path: &'static str,
    pub read: ReadFile,
}

impl ManualAsset {
    /// Returns the URL path at which the file is served.
    pub fn address(&self) -> String {
        links::url_for_path(self.path).unwrap_or_default()
    }
}

macro_rules! sources {
    ($($group:expr => { $($path:literal => $title:expr,)+ })+) => {
        &[$($(PageSource { path: $path, group: $group, title: $title, read: reader!($path) }),+),+]
    };
}

macro_rules! files {
    ($($path:literal)+) => {
        &[$(ManualAsset { path: $path, read: reader!($path) }),+]
    };
}

/// All pages, in the order of the table of contents. `docs/README.md` is the same table for the repository.
pub const SOURCES: &[PageSource] = sources! {
    t!(manual.group_start) => {
        "docs/start/install.md" => t!(manual.install),
        "docs/start/getting-started.md" => t!(manual.getting_started),
        "docs/start/concepts.md" => t!(manual.concepts),
        "docs/start/policies.md" => t!(manual.policies),
        "docs/start/integrations.md" => t!(manual.integrations),
        "docs/start/github-actions.md" => t!(manual.github_actions),
        "docs/start/gitlab-ci.md" => t!(manual.gitlab_ci),
        "docs/start/approving.md" => t!(manual.approving),
    }
    t!(manual.group_use) => {
        "docs/guides/protection.md" => t!(manual.protection),
        "docs/guides/policy-examples.md" => t!(manual.policy_examples),
        "docs/guides/policies-in-git.md" => t!(manual.policies_in_git),
        "docs/guides/changes.md" => t!(manual.changes),
        "docs/guides/break-glass.md" => t!(manual.break_glass),
        "docs/guides/audit.md" => t!(manual.audit),
        "docs/guides/people.md" => t!(manual.people),
        "docs/guides/accounts.md" => t!(manual.accounts),
        "docs/guides/access.md" => t!(manual.access),
        "docs/guides/actions.md" => t!(manual.actions),
        "docs/guides/schedules.md" => t!(manual.schedules),
        "docs/guides/insights.md" => t!(manual.insights),
        "docs/guides/notifications.md" => t!(manual.notifications),
        "docs/guides/slack-app.md" => t!(manual.slack_app),
        "docs/guides/slack.md" => t!(manual.slack),
        "docs/guides/troubleshooting.md" => t!(manual.troubleshooting),
    }
    t!(manual.group_connect) => {
        "docs/guides/pipelines.md" => t!(manual.pipelines),
        "docs/guides/move-approvals.md" => t!(manual.move_approvals),
        "docs/guides/service-accounts.md" => t!(manual.service_accounts),
        "docs/guides/kubernetes.md" => t!(manual.kubernetes),
        "docs/guides/helm.md" => t!(manual.helm),
        "docs/guides/argo-cd.md" => t!(manual.argo_cd),
        "docs/guides/credentials.md" => t!(manual.credentials),
        "docs/guides/no-standing-access.md" => t!(manual.no_standing_access),
        "docs/guides/webhooks.md" => t!(manual.webhooks),
        "docs/guides/executors.md" => t!(manual.executors),
    }
    t!(manual.group_operation) => {
        "docs/operation/deploy.md" => t!(manual.deploy),
        "docs/operation/security.md" => t!(manual.security),
        "docs/operation/proxies.md" => t!(manual.proxies),
        "docs/operation/single-sign-on.md" => t!(manual.single_sign_on),
        "docs/operation/scim.md" => t!(manual.scim),
        "docs/operation/email.md" => t!(manual.email),
        "docs/operation/backups.md" => t!(manual.backups),
        "docs/operation/upgrades.md" => t!(manual.upgrades),
        "docs/operation/monitoring.md" => t!(manual.monitoring),
        "docs/operation/outage.md" => t!(manual.outage),
        "docs/operation/operation.md" => t!(manual.operation),
        "docs/operation/scaling.md" => t!(manual.scaling),
        "docs/operation/privacy.md" => t!(manual.privacy),
        "docs/operation/performance.md" => t!(manual.performance),
        "docs/operation/compatibility.md" => t!(manual.compatibility),
        "CHANGELOG.md" => t!(manual.changelog),
    }
    t!(manual.group_reference) => {
        "docs/reference/rules.md" => t!(manual.rules),
        "docs/reference/timing.md" => t!(manual.timing),
        "docs/reference/releases.md" => t!(manual.releases),
        "docs/reference/tokens.md" => t!(manual.tokens),
        "docs/reference/glossary.md" => t!(manual.glossary),
        "docs/reference/cli.md" => t!(manual.cli),
        "docs/reference/rest.md" => t!(manual.rest),
        "docs/reference/policy-files.md" => t!(manual.policy_files),
        "docs/reference/configuration.md" => t!(manual.configuration),
        "docs/reference/kubernetes-reference.md" => t!(manual.kubernetes_reference),
        "docs/reference/audit-format.md" => t!(manual.audit_format),
        "docs/reference/payload-digest.md" => t!(manual.payload_digest),
    }
};

/// The images and example files that the pages refer to.
pub const FILES: &[ManualAsset] = files! {
    "docs/images/approvals.png"
    "docs/images/audit.png"
    "docs/images/bindings.svg"
    "docs/images/break-glass.png"
    "docs/images/dangers.png"
    "docs/images/environments.png"
    "docs/images/gate.png"
    "docs/images/insights.png"
    "docs/images/lifecycle.svg"
    "docs/images/policy-editor.png"
    "docs/images/workflow.svg"
    "docs/integrations/Jenkinsfile"
    "docs/integrations/argo-rollouts.yaml"
    "docs/integrations/argocd-github-actions.yml"
    "docs/integrations/argocd-gitlab-ci.yml"
    "docs/integrations/deploy-gate.sh"
    "docs/integrations/flagger.yaml"
    "docs/integrations/github-actions.yml"
    "docs/integrations/gitlab-ci.yml"
    "docs/integrations/kargo.yaml"
    "docs/integrations/policies-github-actions.yml"
    "docs/integrations/policies-gitlab-ci.yml"
    "docs/integrations/tekton.yaml"
    "docs/integrations/terraform-github-actions.yml"
    "docs/integrations/terraform-gitlab-ci.yml"
    "docs/prometheus/alerts.yaml"
};

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;
    use std::path::Path;

    use super::*;

    #[test]
    fn index_of_the_repository_links_every_page() {
        let index = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/README.md")).unwrap();
        for source in SOURCES {
            assert!(index.contains(&format!("{})", source.path.trim_start_matches("docs/"))), "{}", source.path);
        }
    }

    #[test]
    fn every_file_of_the_docs_is_in_the_manual() {
        let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let mut missing = BTreeSet::new();
        let mut folders = vec!["docs".to_owned()];
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(repository.join(&folder)).unwrap().map(Result::unwrap) {
                let path = format!("{folder}/{}", entry.file_name().to_str().unwrap());
                if entry.file_type().unwrap().is_dir() {
                    folders.push(path);
                } else {
                    missing.insert(path);
                }
            }
        }
        for path in SOURCES.iter().map(|source| source.path).chain(FILES.iter().map(|file| file.path)) {
            missing.remove(path);
        }
        missing.remove("docs/README.md");
        missing.remove("docs/prometheus/alerts.test.yaml");
        assert!(missing.is_empty(), "add these to SOURCES or FILES in app/src/manual/files.rs: {missing:?}");
    }
}
