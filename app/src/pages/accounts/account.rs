//! `/account`: the user's personal settings, and their notification preferences in the current organization.

use std::collections::BTreeSet;

use governance::Permission;
use governance::ids::MemberId;
use governance::wire::notifications::NotificationPreferences;
use governance::wire::service_accounts::CodeHostNames;
use leptos::prelude::*;
use leptos_meta::Title;
use serde::Deserialize;
use service::accounts::browsers::Browser;
use service::accounts::code_hosts;
use service::accounts::email::{Account, account};
use service::accounts::providers::{ProviderLinkStatus, linked};
use service::accounts::sessions::{Record, key, list_of_login};
use service::delegations::{self, OwnDelegations};
use service::notifications::preferences;
use service::revisions;
use service::slack::{self, OwnSlack};
use words::view;

use super::second_factors::SecondFactors;
use crate::components::accounts::{
    DelegationCard, EmailCard, FactorsCard, LinkedAccountsCard, LoginSessionRow, NewLoginsCard, SessionsCard,
    ShortcutsCard, SlackCard, ThemeCard, VerifiedBadge,
};
use crate::components::notifications::NotificationPreferencesCard;
use crate::components::shell::{Shortcuts, Theme};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, ErrorSummary, Fact, Facts, Field, Form, FormRow, PageHeader, Tab, Tabs, TextInput};
use crate::moment::Moment;
use crate::server_functions::accounts::{ChangePassword, EndSession, SetCodeHostNames};
use crate::session::{SessionUser, Viewer, login, session_id, system, viewer, visit};
use crate::{AppError, form, page};

struct AccountPageData {
    viewer: Viewer,
    account: Account,
    second_factors: SecondFactors,
    linked_providers: Vec<ProviderLinkStatus>,
    sessions: Vec<LoginSessionRow>,
    /// The user's GitHub and GitLab usernames.
    code_host_names: CodeHostNames,
    delegations: OwnDelegations,
    effective_delegators: BTreeSet<MemberId>,
    notification_preferences: NotificationPreferences,
    slack: Option<OwnSlack>,
    can_send_mail: bool,
    moment: Moment,
}

/// Shows the profile, login methods, sessions, code host usernames, delegations, notifications, theme and shortcuts.
#[component]
pub fn AccountPage() -> impl IntoView {
    page::load_in_frame(load(), |data| {
        let AccountPageData {
            viewer,
            account,
            second_factors,
            linked_providers: linked,
            sessions,
            code_host_names: names,
            delegations,
            effective_delegators,
            notification_preferences: wanted,
            slack,
            can_send_mail: mail,
            moment,
        } = data;
        let can_edit_policies = viewer.can(Permission::PoliciesManage);
        let (me, address, has_slack) = (viewer.caller.member, viewer.email.clone(), slack.is_some());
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
            (slack.is_some(), t!(slack.account_title), "slack"),
            (true, t!(account.theme_and_shortcuts), "theme"),
        ];
        let sections = sections.into_iter().filter(|(is_shown, ..)| *is_shown);
        let tabs = sections.map(|(_, label, id)| Tab::new(label, format!("#{id}"), false)).collect();
        view! {
            <Title text=t!(account.title) />
            <div class="page">
                <PageHeader title=t!(account.title) />
                <ErrorSummary title=t!(account.log_out_failed) errors={form::state_for::<EndSession>().problems(&[])} />
                <div class="split split-settings">
                    <Tabs side=true label=t!(account.title) tabs />
                    <div class="stack">
                        <ProfileCard viewer verified={(mail || verified).then_some(verified)} />
                        {mail.then(|| view! { <EmailCard email verified has_password is_confirmed=can_change /> })}
                        {has_password.then(|| view! { <PasswordCard /> })}
                        <FactorsCard user_factors=own can_change has_passkeys has_password moment />
                        <LinkedAccountsCard linked is_confirmed=can_change moment />
                        <SessionsCard sessions moment />
                        {mail.then(|| view! { <NewLoginsCard enabled=mails_new_logins /> })}
                        <CodeHostsCard names />
                        <DelegationCard user_delegations=delegations effective=effective_delegators me can_edit_policies />
                        <NotificationPreferencesCard preferences=wanted can_send_mail=mail has_slack zone />
                        {slack.map(|own| view! { <SlackCard own me email=address moment /> })}
                        <ThemeCard theme />
                        <ShortcutsCard shortcuts />
                    </div>
                </div>
            </div>
        }
    })
}

async fn load() -> Result<AccountPageData, AppError> {
    let (system, login) = (system()?, login().await?);
    let current = session_id()?.map(|id| key(&id));
    let current_browser = visit()?.browser().clone();
    let mut records = list_of_login(&system, login).await?;
    let active: BTreeSet<String> = records.iter().map(|record| record.key.clone()).collect();
    records.retain(|record| parent_key(record).is_none_or(|parent| active.contains(&parent)));
    let line = |record: Record| {
        let current = current.as_ref() == Some(&record.key);
        session_row(record, current.then(|| current_browser.clone()))
    };
    let viewer = viewer().await?;
    let delegations = delegations::list_own(&system, &viewer.caller).await?;
    Ok(AccountPageData {
        account: account(&system, login).await?,
        second_factors: SecondFactors::load().await?,
        linked_providers: linked(&system, login).await?,
        sessions: records.into_iter().filter_map(line).collect(),
        code_host_names: code_hosts::show(&system, &viewer.caller).await?,
        effective_delegators: delegations::effective_delegators(&system, &viewer.caller, &delegations.delegations)
            .await?,
        delegations,
        notification_preferences: preferences(&system, &viewer.caller).await?,
        slack: slack::account(&system, &viewer.caller).await?,
        can_send_mail: system.mail_from().is_some(),
        moment: viewer.moment,
        viewer,
    })
}

/// Returns the key of the browser's session, if the command got this one from it. It has ended with that one.
fn parent_key(record: &Record) -> Option<String> {
    let data: serde_json::Value = serde_json::from_slice(&record.data).ok()?;
    data[crate::session::Visit::PARENT_KEY].as_str().map(str::to_owned)
}

/// The parts of a stored session that this page needs.
#[derive(Deserialize)]
struct StoredSessionData {
    /// The logged-in user, and the time of their last activity.
    who: SessionUser,
    /// The session's browser. `None` if an earlier release stored the session and it hasn't been used since.
    browser: Option<Browser>,
}

/// Builds a row of the session list. Pass `current_browser` only for the current session. Returns `None` if the login
/// is still waiting for its second factor.
fn session_row(record: Record, current_browser: Option<Browser>) -> Option<LoginSessionRow> {
    let data = serde_json::from_slice::<StoredSessionData>(&record.data).ok()?;
    let current = current_browser.is_some();
    let browser = current_browser.or(data.browser);
    Some(LoginSessionRow {
        current,
        browser: browser.as_ref().map_or_else(|| t!(account.unknown_browser).to_owned(), Browser::describe),
        address: browser.map(|browser| browser.address.to_string()).unwrap_or_default(),
        key: record.key,
        started_at: record.created_at,
        last_used_at: data.who.seen,
    })
}

#[component]
fn ProfileCard(
    viewer: Viewer,
    /// Whether the email address is verified, or `None` if it can't be verified because the server sends no email.
    verified: Option<bool>,
) -> impl IntoView {
    let organizations: Vec<_> =
        viewer.memberships.iter().map(|membership| membership.organization.name.clone()).collect();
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
    let form = FormHandle::new(form::state_for::<ChangePassword>());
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
    let form = FormHandle::new(form::state_for::<SetCodeHostNames>());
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
                <RevisionInput record=revisions::Record::CodeHostNames form />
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
