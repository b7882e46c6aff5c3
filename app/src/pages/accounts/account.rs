//! `/account`: the user's personal settings, and their notification preferences in the current organization.

use governance::wire::notifications::NotificationPreferences;
use governance::wire::service_accounts::CodeHostNames;
use leptos::prelude::*;
use leptos_meta::Title;
use serde::Deserialize;
use service::accounts::browsers::Browser;
use service::accounts::code_hosts;
use service::accounts::email::{Account, account};
use service::accounts::providers::{Linked, linked};
use service::accounts::sessions::{Record, key, list_of_login};
use service::delegations::{self, OwnDelegations};
use service::notifications::preferences;
use words::view;

use super::second_factors::SecondFactors;
use crate::components::accounts::{
    DelegationCard, EmailCard, FactorsCard, LinkedCard, NewLoginsCard, SessionLine, SessionsCard, ShortcutsCard,
    ThemeCard, VerifiedBadge,
};
use crate::components::notifications::PreferencesCard;
use crate::components::shell::{Shortcuts, Theme};
use crate::form::Typed;
use crate::kit::{Button, Card, ErrorSummary, Fact, Facts, Field, Form, FormRow, PageHeader, Tab, Tabs, TextInput};
use crate::moment::Moment;
use crate::server_functions::accounts::{ChangePassword, EndSession, SetCodeHostNames};
use crate::session::{Viewer, Who, login, session_id, system, viewer, visit};
use crate::{Refused, form, page};

struct Shown {
    viewer: Viewer,
    account: Account,
    second_factors: SecondFactors,
    linked: Vec<Linked>,
    sessions: Vec<SessionLine>,
    /// The user's GitHub and GitLab usernames.
    names: CodeHostNames,
    delegations: OwnDelegations,
    wanted: NotificationPreferences,
    mail: bool,
    moment: Moment,
}

/// Shows the profile, login methods, sessions, code host usernames, delegations, notifications, theme and shortcuts.
#[component]
pub fn AccountPage() -> impl IntoView {
    page::inside(load(), |shown| {
        let Shown { viewer, account, second_factors, linked, sessions, names, delegations, wanted, mail, moment } =
            shown;
        let me = viewer.caller.member;
        let zone = moment.zone.name().to_owned();
        let theme = use_context::<Theme>().unwrap_or_default();
        let shortcuts = use_context::<Shortcuts>().unwrap_or_default();
        let Account { email, verified, mails_new_logins } = account;
        let SecondFactors { own, can_change, has_passkeys, has_password } = second_factors;
        let sections = [
            (true, t!(account.profile), "profile"),
            (mail, t!(account.email), "email-address"),
            (has_password, t!(account.password), "change-password"),
            (true, t!(account.second_factor), "second-factor"),
            (!linked.is_empty(), t!(account.single_sign_on), "single-sign-on"),
            (true, t!(account.sessions), "sessions"),
            (true, t!(account.code_hosts), "code-hosts"),
            (true, t!(account.delegation), "delegation"),
            (true, t!(account.notifications), "notifications"),
            (true, t!(account.theme_and_shortcuts), "theme"),
        ];
        let sections = sections.into_iter().filter(|(is_there, ..)| *is_there);
        let tabs = sections.map(|(_, label, id)| Tab::new(label, format!("#{id}"), false)).collect();
        view! {
            <Title text=t!(account.title) />
            <div class="page">
                <PageHeader title=t!(account.title) />
                <ErrorSummary title=t!(account.log_out_failed) errors={form::of::<EndSession>().problems(&[])} />
                <div class="split split-settings">
                    <Tabs side=true label=t!(account.title) tabs />
                    <div class="stack">
                        <ProfileCard viewer verified={(mail || verified).then_some(verified)} />
                        {mail.then(|| view! { <EmailCard email verified has_password is_confirmed=can_change /> })}
                        {has_password.then(|| view! { <PasswordCard /> })}
                        <FactorsCard own can_change has_passkeys has_password moment />
                        <LinkedCard linked is_confirmed=can_change moment />
                        <SessionsCard sessions moment />
                        {mail.then(|| view! { <NewLoginsCard wanted=mails_new_logins /> })}
                        <CodeHostsCard names />
                        <DelegationCard own=delegations me />
                        <PreferencesCard wanted mail zone />
                        <ThemeCard theme />
                        <ShortcutsCard shortcuts />
                    </div>
                </div>
            </div>
        }
    })
}

async fn load() -> Result<Shown, Refused> {
    let (system, login) = (system()?, login().await?);
    let current = session_id()?.map(|id| key(&id));
    let here = visit()?.browser().clone();
    let kept = list_of_login(&system, login).await?;
    let line = |record: Record| {
        let current = current.as_ref() == Some(&record.key);
        line(record, current.then(|| here.clone()))
    };
    let viewer = viewer().await?;
    Ok(Shown {
        account: account(&system, login).await?,
        second_factors: SecondFactors::load().await?,
        linked: linked(&system, login).await?,
        sessions: kept.into_iter().filter_map(line).collect(),
        names: code_hosts::show(&system, &viewer.caller).await?,
        delegations: delegations::own(&system, &viewer.caller).await?,
        wanted: preferences(&system, &viewer.caller).await?,
        mail: system.mail_from().is_some(),
        moment: viewer.moment,
        viewer,
    })
}

/// The parts of a stored session that this page needs.
#[derive(Deserialize)]
struct Data {
    /// The logged-in user, and the time of their last activity.
    who: Who,
    /// Sessions from earlier releases have no browser until they're used again.
    browser: Option<Browser>,
}

/// Builds a row of the session list. Pass `current_browser` only for the current session. Returns `None` if the login
/// is still waiting for its second factor.
fn line(record: Record, here: Option<Browser>) -> Option<SessionLine> {
    let data = serde_json::from_slice::<Data>(&record.data).ok()?;
    let current = here.is_some();
    let browser = here.or(data.browser);
    Some(SessionLine {
        current,
        browser: browser.as_ref().map_or_else(|| t!(account.unknown_browser).to_owned(), Browser::in_words),
        address: browser.map(|browser| browser.address.to_string()).unwrap_or_default(),
        key: record.key,
        began: record.created_at,
        seen: data.who.seen,
    })
}

#[component]
fn ProfileCard(
    viewer: Viewer,
    /// Whether the email address is verified, or `None` if it can't be verified because the server sends no email.
    verified: Option<bool>,
) -> impl IntoView {
    let organizations: Vec<_> = viewer.memberships.iter().map(|held| held.organization.name.clone()).collect();
    let term = if organizations.len() == 1 { t!(account.organization) } else { t!(account.organizations) };
    view! {
        <Card id="profile" title=t!(account.profile)>
            <Facts>
                <Fact term=t!(account.name)>
                    {viewer.caller.name}
                    <p class="text-sm text-muted">{t!(account.name_hint)}</p>
                </Fact>
                <Fact term=t!(account.email)>
                    {viewer.email} " " {verified.map(|verified| view! { <VerifiedBadge verified /> })}
                </Fact>
                <Fact term>{organizations.join(", ")}</Fact>
            </Facts>
        </Card>
    }
}

#[component]
fn PasswordCard() -> impl IntoView {
    let form = Typed::new(form::of::<ChangePassword>());
    let labels = [("oldPassword", t!(account.current_password)), ("newPassword", t!(account.new_password))];
    view! {
        <Card id="change-password" title=t!(account.password) description=t!(account.password_description)>
            <Form action={form::action::<ChangePassword>()}>
                <ErrorSummary errors=form.problems(&labels) />
                <FormRow>
                    <Field name="oldPassword" label=t!(account.current_password) required=true error=form.error("oldPassword")>
                        <TextInput kind="password" autocomplete="current-password" />
                    </Field>
                    <Field
                        name="newPassword"
                        label=t!(account.new_password)
                        hint=t!(account.new_password_hint)
                        required=true
                        error=form.error("newPassword")
                    >
                        <TextInput kind="password" autocomplete="new-password" />
                    </Field>
                </FormRow>
                <div class="actions"><Button>{t!(account.change_password)}</Button></div>
            </Form>
        </Card>
    }
}

#[component]
fn CodeHostsCard(names: CodeHostNames) -> impl IntoView {
    let form = Typed::new(form::of::<SetCodeHostNames>());
    let github = form.value("github", names.github.as_deref().unwrap_or_default());
    let gitlab = form.value("gitlab", names.gitlab.as_deref().unwrap_or_default());
    view! {
        <Card
            id="code-hosts"
            title=t!(account.code_hosts)
            description=t!(account.code_hosts_description)
        >
            <Form action={form::action::<SetCodeHostNames>()}>
                <ErrorSummary errors=form.problems(&[("github", t!(account.github_name)), ("gitlab", t!(account.gitlab_name))]) />
                <FormRow>
                    <Field name="github" label=t!(account.github_name) error=form.error("github")>
                        <TextInput value=github placeholder="octocat" autocomplete="off" />
                    </Field>
                    <Field name="gitlab" label=t!(account.gitlab_name) error=form.error("gitlab")>
                        <TextInput value=gitlab autocomplete="off" />
                    </Field>
                </FormRow>
                <div class="actions"><Button>{t!(account.save_names)}</Button></div>
            </Form>
        </Card>
    }
}
