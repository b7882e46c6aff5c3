//! `/settings/actions/{key}/credentials`: the trust that gives people the role of an action.

use governance::Action;
use leptos::prelude::*;
use service::credentials::{self, CredentialTrust};
use words::view;

use super::credentials::{gap_notice, systems_card};
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{Button, Card, Checkbox, Choice, Code, Crumb, Fact, Facts, Field, Notice, Select, Tone};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, actions, page};

#[component]
pub fn PeopleTrustPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<(Viewer, CredentialTrust, bool), AppError> {
    let action: Action = page::param("key")?;
    let target = page::query("target").and_then(|id| id.parse().ok());
    let with_break_glass = page::query("breakGlass").is_some();
    let viewer = viewer().await?;
    let trust = credentials::people_trust(&system()?, &viewer.caller, action, target).await?;
    Ok((viewer, trust, with_break_glass))
}

fn render((viewer, trust, with_break_glass): (Viewer, CredentialTrust, bool)) -> impl IntoView {
    let parent_crumbs = vec![Crumb::new(actions::name(trust.action), format!("/settings/actions/{}", trust.action))];
    let lacks_https = !trust.issuer.issuer.starts_with("https://");
    let mut subjects = trust.subjects.clone();
    if with_break_glass {
        subjects.extend(trust.break_glass_subject.clone());
    }
    let systems = trust.target.is_some().then(|| systems_card(&trust, &subjects));
    let choice = choice(&trust, with_break_glass);
    view! {
        <SettingsFrame viewer section=SettingsSection::Actions title=t!(credentials.people_title) description=t!(credentials.people_description) parent_crumbs>
            {lacks_https.then(|| view! { <Notice tone=Tone::Warn>{t!(credentials.no_https)}</Notice> })}
            <Card title=t!(credentials.people_choice_title)><div class="grid grid-cols-1 gap-3">{choice}</div></Card>
            {systems}
        </SettingsFrame>
    }
}

fn choice(trust: &CredentialTrust, checked: bool) -> AnyView {
    let Some(target) = &trust.target else {
        let link = view! { <a class="link" href="/settings/projects/new">{t!(credentials.create_project)}</a> };
        return view! { <p>{rich!(credentials.no_target, link)}</p> }.into_any();
    };
    let choices: Vec<Choice> = trust.targets.iter().map(|one| Choice::new(one.id.to_string(), &one.name)).collect();
    let selected = target.id.to_string();
    let issuer = trust.issuer.issuer.clone();
    let approved = trust.subjects.concat();
    let break_glass = trust.break_glass_subject.clone();
    view! {
        <form method="get" class="grid justify-items-start gap-3">
            <Field name="target" label=t!(credentials.target)><Select choices selected /></Field>
            <Checkbox name="breakGlass" label=t!(credentials.with_break_glass) hint=t!(credentials.break_glass_text) checked />
            <Button>{t!(credentials.update)}</Button>
        </form>
        {gap_notice(trust)}
        <Facts>
            <Fact term=t!(credentials.issuer)><Code>{issuer}</Code></Fact>
            <Fact term=t!(credentials.people_subject)><Code>{approved}</Code></Fact>
            <Fact term=t!(credentials.break_glass_subject)><Code>{break_glass}</Code></Fact>
        </Facts>
        <p><a class="link" href="/docs/no-standing-access">{t!(credentials.manual)}</a></p>
    }
    .into_any()
}
