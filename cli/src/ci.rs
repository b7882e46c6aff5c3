//! Reads the environment variables that GitHub Actions, GitLab and Jenkins set for their jobs.

mod commits;
mod git;
mod job;

pub(crate) use commits::CommitObjects;
pub(crate) use job::{CiJob, fit_into_header};

/// The endpoint that issues ID tokens to a GitHub Actions job. Only available with the permission `id-token: write`.
#[derive(Clone)]
pub struct IdTokenEndpoint {
    pub url: String,
    /// The bearer token for `url`.
    pub token: String,
}

impl IdTokenEndpoint {
    pub fn from_env() -> Option<Self> {
        let url = non_empty_var("ACTIONS_ID_TOKEN_REQUEST_URL")?;
        Some(Self { url, token: non_empty_var("ACTIONS_ID_TOKEN_REQUEST_TOKEN")? })
    }
}

/// Returns the user who started this job, in the format of `triggeredBy`. `None` outside CI.
pub fn started_by() -> Option<String> {
    started_by_from_vars(non_empty_var)
}

/// Returns the user who re-ran this GitHub Actions job, because the ID token doesn't name them. `None` on the first
/// attempt.
pub fn rerun_by() -> Option<String> {
    non_empty_var("GITHUB_RUN_ATTEMPT").filter(|attempt| attempt != "1").and_then(|_| started_by())
}

fn started_by_from_vars(variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let named = |host: &str, name: &str| variable(name).map(|name| format!("{host}:{name}"));
    if variable("GITHUB_ACTIONS").is_some() {
        // For a re-run, use the user who re-ran the workflow, not the original actor.
        return named("github", "GITHUB_TRIGGERING_ACTOR").or_else(|| named("github", "GITHUB_ACTOR"));
    }
    variable("GITLAB_CI")?;
    let names = [variable("GITLAB_USER_EMAIL"), named("gitlab", "GITLAB_USER_LOGIN")];
    let names: Vec<String> = names.into_iter().flatten().collect();
    (!names.is_empty()).then(|| names.join(","))
}

fn non_empty_var(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn triggering_user_is_read_from_ci_variables() {
        let started = |variables: &[(&str, &str)]| {
            started_by_from_vars(|name| {
                let found = variables.iter().find(|(known, _)| *known == name);
                found.map(|(_, value)| (*value).to_owned())
            })
        };
        let github = ("GITHUB_ACTIONS", "true");
        let gitlab = ("GITLAB_CI", "true");
        let actor = ("GITHUB_ACTOR", "octocat");
        type EnvVars<'a> = &'a [(&'a str, &'a str)];
        let table: [(EnvVars<'_>, Option<&str>); 7] = [
            (&[github, actor], Some("github:octocat")),
            (&[github, actor, ("GITHUB_TRIGGERING_ACTOR", "hubot")], Some("github:hubot")),
            (&[actor], None),
            (&[gitlab, ("GITLAB_USER_LOGIN", "ana")], Some("gitlab:ana")),
            (
                &[gitlab, ("GITLAB_USER_LOGIN", "ana"), ("GITLAB_USER_EMAIL", "ana@example.com")],
                Some("ana@example.com,gitlab:ana"),
            ),
            (&[gitlab], None),
            (&[], None),
        ];
        for (variables, expected) in table {
            assert_eq!(started(variables).as_deref(), expected, "{variables:?}");
        }
    }
}
