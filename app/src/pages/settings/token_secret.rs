//! The secret of an API token that was just created or rotated.

use governance::policy::production::production_names;
use leptos::prelude::*;
use service::directory::environments;
use words::view;

use crate::components::OneTimeSecretCard;
use crate::components::settings::{AccountAccess, example_run_command};
use crate::kit::{CodeBlock, CopyButton};
use crate::session::{Viewer, system};
use crate::{AppError, form};

/// A token's secret, which is shown only once, and an example command that uses it.
pub(super) struct NewTokenSecret {
    secret: String,
    example: String,
}

impl NewTokenSecret {
    /// Returns the secret that the last form submission created, if any. With a service account's `access`, the example
    /// targets what it can deploy, and names the viewer as the member who starts the job.
    pub(super) async fn load(viewer: &Viewer, access: Option<&AccountAccess>) -> Result<Option<Self>, AppError> {
        let Some(secret) = form::secret() else { return Ok(None) };
        let system = system()?;
        let all = environments::list(&system, &viewer.caller).await?;
        // Production most likely has a policy, so that the example waits for an approval.
        let production = production_names(all.iter().map(|environment| environment.name.as_str()));
        let access_to = access.map(AccountAccess::by_environment);
        let environment = all.iter().rev().max_by_key(|environment| {
            (access_to.as_ref().map(|access_to| access_to(environment)), production.contains(&environment.name))
        });
        let started_by = access.is_some().then_some(viewer.email.as_str());
        let example = example_run_command(system.base_url(), &secret, environment, started_by);
        Ok(Some(Self { secret, example }))
    }
}

/// Shows the secret and a command to try it.
#[component]
pub(super) fn TokenSecretCard(token: NewTokenSecret) -> impl IntoView {
    let NewTokenSecret { secret, example } = token;
    view! {
        <OneTimeSecretCard
            title=t!(tokens.secret_title)
            text=t!(tokens.secret_text)
            secret
            copy=t!(tokens.copy_secret)
        >
            <div class="grid gap-2">
                <p class="field-label">{t!(tokens.try_title)}</p>
                <CodeBlock label=t!(tokens.try_example) text=example.clone() />
                <div class="actions"><CopyButton text=example label=t!(tokens.copy_commands).to_owned() /></div>
                <p class="field-hint">{rich!(tokens.try_hint, link = <a class="link" href="/docs/cli">{t!(tokens.install_cli)}</a>)}</p>
            </div>
        </OneTimeSecretCard>
    }
}
