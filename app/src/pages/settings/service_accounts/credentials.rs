//! `/settings/service-accounts/{id}/credentials`: the trust to paste into the systems that a job deploys to.

use governance::Action;
use governance::authoring::analysis::Protection;
use governance::ids::MemberId;
use leptos::prelude::*;
use service::credentials::{self, CredentialTrust};
use words::view;

use super::require_account_manager;
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{
    Button, Card, Choice, Code, CodeBlock, CopyButton, Crumb, Disclosure, Fact, Facts, Field, LinkButton, Notice,
    Select, Tone,
};
use crate::pages::environments::PROTECTION_URL;
use crate::recipes::{Trust, Verifier};
use crate::session::{Viewer, system};
use crate::{AppError, actions, page};

const GUIDE: &str = "/docs/credentials";

#[component]
pub fn CredentialsPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

/// Links to the page from a service account's. `issuer` is `None` if the server has no key.
#[component]
pub(super) fn CredentialsCard(account: String, issuer: Option<String>) -> impl IntoView {
    let content = match issuer {
        Some(issuer) => view! {
            <Facts><Fact term=t!(credentials.issuer)><Code>{issuer}</Code></Fact></Facts>
            <div class="actions">
                <LinkButton href=format!("/settings/service-accounts/{account}/credentials")>{t!(credentials.set_up)}</LinkButton>
            </div>
        }
        .into_any(),
        None => {
            let link = view! { <a class="link" href=GUIDE>{t!(credentials.turn_on)}</a> };
            view! { <p class="text-muted">{rich!(credentials.off, link)}</p> }.into_any()
        }
    };
    view! {
        <Card title=t!(credentials.card_title) description=t!(credentials.card_description)>
            <div class="grid grid-cols-1 gap-3">{content}</div>
        </Card>
    }
}

async fn load() -> Result<(Viewer, CredentialTrust), AppError> {
    let account: MemberId = page::param("id")?;
    let (action, target) = (page::query("action"), page::query("target").and_then(|id| id.parse().ok()));
    let (system, viewer) = (system()?, require_account_manager().await?);
    let trust = credentials::trust(&system, &viewer.caller, account, action.as_deref(), target).await?;
    Ok((viewer, trust))
}

fn render((viewer, trust): (Viewer, CredentialTrust)) -> impl IntoView {
    let parent_crumbs =
        vec![Crumb::new(&trust.account.name, format!("/settings/service-accounts/{}", trust.account.id))];
    let lacks_https = !trust.issuer.issuer.starts_with("https://");
    let (form, subjects, gaps) = (choice_form(&trust), subjects(&trust), gap_notice(&trust));
    let systems = trust.target.is_some().then(|| systems_card(&trust, &trust.subjects));
    view! {
        <SettingsFrame viewer section=SettingsSection::ServiceAccounts title=t!(credentials.title) description=t!(credentials.description) parent_crumbs>
            {lacks_https.then(|| view! { <Notice tone=Tone::Warn>{t!(credentials.no_https)}</Notice> })}
            <Card title=t!(credentials.choice_title)>
                <div class="grid grid-cols-1 gap-3">{form} {gaps} {subjects}</div>
            </Card>
            {systems}
        </SettingsFrame>
    }
}

fn choice_form(trust: &CredentialTrust) -> AnyView {
    let action_choice = |action: &Action| match action {
        Action::ReleaseDeploy => Choice::new(action.key(), t!(credentials.releases)),
        _ => Choice::new(action.key(), actions::name(*action)),
    };
    let action_choices: Vec<Choice> = trust.actions.iter().map(action_choice).collect();
    let targets: Vec<Choice> = trust.targets.iter().map(|one| Choice::new(one.id.to_string(), &one.name)).collect();
    let action = trust.action.key().to_owned();
    let target = trust.target.as_ref().map(|one| one.id.to_string()).map(|selected| {
        view! { <Field name="target" label=t!(credentials.target)><Select choices=targets selected /></Field> }
    });
    view! {
        <form method="get" class="flex flex-wrap items-end gap-2">
            <Field name="action" label=t!(credentials.action)><Select choices=action_choices selected=action /></Field>
            {target}
            <Button>{t!(credentials.update)}</Button>
        </form>
    }
    .into_any()
}

pub(super) fn gap_notice(trust: &CredentialTrust) -> Option<AnyView> {
    let target = trust.target.as_ref().filter(|_| !trust.gaps.is_empty())?.name.clone();
    let item = |(action, protection): &(Action, Protection)| {
        let why = protection.gap.as_ref().map_or(&protection.label, |gap| &gap.description);
        view! { <li>{format!("{}: {why}", actions::name(*action))}</li> }
    };
    let items: Vec<_> = trust.gaps.iter().map(item).collect();
    let (title, text) = match trust.break_glass_subject {
        Some(_) => (t!(credentials.people_gap_title), t!(credentials.people_gap, target)),
        None => (t!(credentials.gap_title), t!(credentials.gap, target)),
    };
    let notice = view! {
        <Notice tone=Tone::Warn title>
            <div class="grid gap-2">
                <p>{text}</p>
                <ul class="list-disc pl-5">{items}</ul>
                <p><a class="link" href=PROTECTION_URL>{t!(credentials.gap_link)}</a></p>
            </div>
        </Notice>
    };
    Some(notice.into_any())
}

fn subjects(trust: &CredentialTrust) -> AnyView {
    if trust.target.is_none() {
        let link = view! { <a class="link" href="/settings/projects/new">{t!(credentials.create_project)}</a> };
        return view! { <p>{rich!(credentials.no_target, link)}</p> }.into_any();
    }
    let (issuer, minutes, text) = (trust.issuer.issuer.clone(), trust.issuer.minutes, trust.subjects.join("\n"));
    view! {
        <Facts>
            <Fact term=t!(credentials.issuer)><Code>{issuer}</Code></Fact>
            <Fact term=t!(credentials.life)>{t!(credentials.minutes, minutes)}</Fact>
        </Facts>
        <CodeBlock label=t!(credentials.subjects) text=text.clone() />
        <div class="actions">
            <CopyButton text label=t!(credentials.copy_subjects).to_owned() />
            <a class="link" href=GUIDE>{t!(credentials.manual)}</a>
        </div>
    }
    .into_any()
}

pub(super) fn systems_card(trust: &CredentialTrust, subjects: &[String]) -> AnyView {
    let is_for_people = trust.break_glass_subject.is_some();
    let verifiers = Trust { issuer: &trust.issuer.issuer, subjects, name: &trust.role_name, is_for_people }.verifiers();
    let sections = verifiers.map(verifier_section);
    view! { <Card title=t!(credentials.systems_title) description=t!(credentials.systems_description) flush=true>{sections}</Card> }.into_any()
}

fn verifier_section(Verifier { name, warning, steps }: Verifier) -> AnyView {
    let step = |(number, (instruction, text)): (u32, (&'static str, String))| {
        view! {
            <li class="grid grid-cols-1 gap-2">
                <p>{format!("{number}. {instruction}")}</p>
                <CodeBlock label=t!(credentials.step, system = name, number) text=text.clone() />
                <div class="actions"><CopyButton text label=t!(credentials.copy).to_owned() /></div>
            </li>
        }
    };
    let steps: Vec<_> = (1..).zip(steps).map(step).collect();
    view! {
        <div class="border-t border-line p-4">
            <Disclosure summary=name>
                <div class="grid grid-cols-1 gap-4">
                    {warning.map(|warning| view! { <Notice tone=Tone::Warn>{warning}</Notice> })}
                    <ol class="grid grid-cols-1 gap-4">{steps}</ol>
                </div>
            </Disclosure>
        </div>
    }
    .into_any()
}
