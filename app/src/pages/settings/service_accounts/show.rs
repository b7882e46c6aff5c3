//! `/settings/service-accounts/{id}`: one service account.

use governance::delivery::pipelines::DEFAULT_BRANCH;
use governance::ids::MemberId;
use governance::wire::Ref;
use governance::wire::directory::{TokenScope, TokenView};
use governance::wire::service_accounts::{ServiceAccountBody, ServiceAccountView};
use governance::{CodeHost, Permission};
use leptos::prelude::*;
use service::directory::teams;
use service::revisions::Record;
use service::service_accounts;
use words::view;

use super::access::AccessCard;
use super::credentials::CredentialsCard;
use super::{LABELS, require_account_manager};
use crate::components::settings::{
    AccountAccess, DeactivatedBadge, ROTATE_LABELS, ServiceAccountFields, SettingsFrame, SettingsSection, TokenRow,
    lifetime_choices,
};
use crate::form::{FormHandle, IdempotencyKeyInput, RevisionInput};
use crate::kit::{
    Button, Card, Checkbox, Choice, Column, Disclosure, ErrorSummary, Field, Form, FormRow, Glyph, Select, Table,
    TextInput, Variant,
};
use crate::moment::Moment;
use crate::pages::settings::token_secret::{NewTokenSecret, TokenSecretCard};
use crate::server_functions::service_accounts::{IssueAccountToken, TrustPipeline, UpdateServiceAccount};
use crate::server_functions::tokens::{RevokeToken, RotateToken};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

// These prefixes keep element ids unique, because forms on this page share field names such as `name`.
const PIPELINE_ID_PREFIX: &str = "pipeline-";
const TOKEN_ID_PREFIX: &str = "token-";

struct ServiceAccountPageData {
    viewer: Viewer,
    account: ServiceAccountView,
    teams: Vec<Ref>,
    access: AccountAccess,
    new_secret: Option<NewTokenSecret>,
    issuer: Option<String>,
    moment: Moment,
}

/// Shows a service account's trusted pipelines, API tokens, access and scopes.
#[component]
pub fn ServiceAccountPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<ServiceAccountPageData, AppError> {
    let id: MemberId = page::param("id")?;
    let (system, viewer) = (system()?, require_account_manager().await?);
    let access = AccountAccess::load(&system, &viewer.caller, Some(id)).await?;
    Ok(ServiceAccountPageData {
        account: service_accounts::show(&system, &viewer.caller, id).await?,
        teams: teams::choices(&system, &viewer.caller).await?,
        new_secret: NewTokenSecret::load(&viewer, Some(&access)).await?,
        access,
        issuer: system.issuer().map(|issuer| issuer.url_for(viewer.caller.organization)),
        moment: Moment::load().await?,
        viewer,
    })
}

fn render(data: ServiceAccountPageData) -> impl IntoView {
    let ServiceAccountPageData { viewer, account, teams, access, new_secret: made, issuer, moment } = data;
    let viewer_id = viewer.caller.member;
    let account_id = account.id.into();
    let can_request = account.scopes.contains(&TokenScope::RequestsOpen);
    let can_change = viewer.can(Permission::ResourcesManage);
    let team = account.team.as_ref().map(|team| team.id.into());
    let badges = view! { <DeactivatedBadge active=account.active /> };
    let (id, active, first) = (account.id.to_string(), account.active, account.tokens.is_empty());
    let tokens = account.tokens.iter().cloned();
    let (pipelines, tokens): (Vec<_>, Vec<_>) = tokens.partition(|token| token.pipeline.is_some());
    let pipelines = token_table(t!(service_accounts.pipelines_title), pipelines, &id, viewer_id, moment);
    let tokens = token_table(t!(tokens.title), tokens, &id, viewer_id, moment);
    let new_pipeline = active.then(|| view! { <NewPipeline account=id.clone() first /> });
    let new_token = active.then(|| view! { <NewToken account=id.clone() first /> });
    let credentials = if first && active {
        view! {
            <Card title=t!(service_accounts.where_title) description=t!(service_accounts.where_description) flush=true>{new_pipeline} {new_token}</Card>
        }
        .into_any()
    } else {
        view! {
            <Card title=t!(service_accounts.pipelines_title) description=t!(service_accounts.pipelines_description) flush=true>
                {pipelines}
                {new_pipeline}
            </Card>
            <Card title=t!(tokens.title) description=t!(service_accounts.tokens_description) flush=true>
                {tokens}
                {new_token}
            </Card>
        }
        .into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::ServiceAccounts
            title=account.name.clone()
            badges=Some(badges.into_any())
        >
            {made.map(|made| view! { <TokenSecretCard token=made /> })}
            <ErrorSummary title=t!(tokens.not_revoked) errors={form::state_for::<RevokeToken>().problems(&[])} />
            <ErrorSummary title=t!(tokens.not_rotated) errors={form::state_for::<RotateToken>().problems(&ROTATE_LABELS)} />
            {credentials}
            <AccessCard account=account_id team access can_request can_change />
            <CredentialsCard account=id issuer />
            <EditCard account teams />
        </SettingsFrame>
    }
}

fn token_table(
    caption: &'static str,
    tokens: Vec<TokenView>,
    account: &str,
    viewer_id: MemberId,
    moment: Moment,
) -> Option<AnyView> {
    let mut columns =
        [t!(tokens.name), t!(tokens.scopes), t!(tokens.last_used), t!(tokens.expires)].map(Column::text).to_vec();
    columns.push(Column::actions(t!(tokens.actions)));
    let back = format!("/settings/service-accounts/{account}");
    let row = |token: TokenView| view! { <TokenRow token current_user=viewer_id moment return_to=back.clone() /> };
    let rows: Vec<_> = tokens.into_iter().map(row).collect();
    (!rows.is_empty()).then(|| view! { <Table caption columns>{rows}</Table> }.into_any())
}

/// Returns the form's errors, each linked to its field's element id, which starts with `prefix`.
fn prefixed_errors(form: FormHandle, prefix: &str, labels: &[(&str, &str)]) -> Vec<(String, String)> {
    let element_id = |field: String| if field.is_empty() { field } else { format!("{prefix}{field}") };
    form.problems(labels).into_iter().map(|(field, message)| (element_id(field), message)).collect()
}

/// The form that adds a trusted pipeline. `first` says that the account has no pipelines or tokens yet.
#[component]
fn NewPipeline(account: String, first: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<TrustPipeline>());
    let labels = [
        ("repository", t!(service_accounts.repository)),
        ("branch", t!(service_accounts.branch)),
        ("environment", t!(service_accounts.environment)),
        ("issuer", t!(service_accounts.issuer)),
        ("bots", t!(service_accounts.bots)),
    ];
    let hosts = CodeHost::ALL.map(|host| Choice::new(host.into_str(), host.title())).to_vec();
    let host = form.value("host", CodeHost::GitHub.into_str());
    let id = |field: &str| format!("{PIPELINE_ID_PREFIX}{field}");
    view! {
        <div class="border-t border-line p-4">
            <Disclosure summary=if first { t!(service_accounts.where_code_host) } else { t!(service_accounts.trust_title) } open=form.is_refused()>
                <Form action={form::action::<TrustPipeline>()}>
                    <ErrorSummary errors=prefixed_errors(form, PIPELINE_ID_PREFIX, &labels) />
                    <input type="hidden" name="id" value=account />
                    <IdempotencyKeyInput />
                    <FormRow>
                        <Field name="host" id=id("host") label=t!(service_accounts.host)>
                            <Select choices=hosts selected=host />
                        </Field>
                        <Field
                            name="repository"
                            id=id("repository")
                            label=t!(service_accounts.repository)
                            hint=t!(service_accounts.repository_hint)
                            required=true
                            error=form.error("repository")
                        >
                            <TextInput value=form.value("repository", "") placeholder="acme/shop" autocomplete="off" mono=true />
                        </Field>
                    </FormRow>
                    <FormRow>
                        <Field
                            name="branch"
                            id=id("branch")
                            label=t!(service_accounts.branch)
                            hint=t!(service_accounts.branch_hint)
                            error=form.error("branch")
                        >
                            <TextInput value=form.value("branch", DEFAULT_BRANCH) autocomplete="off" mono=true />
                        </Field>
                        <Field
                            name="environment"
                            id=id("environment")
                            label=t!(service_accounts.environment)
                            hint=t!(service_accounts.environment_hint)
                            error=form.error("environment")
                        >
                            <TextInput value=form.value("environment", "") autocomplete="off" mono=true />
                        </Field>
                    </FormRow>
                    <Field
                        name="issuer"
                        id=id("issuer")
                        label=t!(service_accounts.issuer)
                        hint=t!(service_accounts.issuer_hint)
                        error=form.error("issuer")
                    >
                        <TextInput kind="url" value=form.value("issuer", "") autocomplete="off" />
                    </Field>
                    <Field name="bots" id=id("bots") label=t!(service_accounts.bots) hint=t!(service_accounts.bots_hint) error=form.error("bots")>
                        <TextInput value=form.value("bots", "") autocomplete="off" mono=true />
                    </Field>
                    <div class="form only-github">
                        <Checkbox
                            name="allowOutsideEvents"
                            label=t!(service_accounts.outside_events)
                            hint=t!(service_accounts.outside_events_hint)
                            checked=form.is_selected("allowOutsideEvents", "true", false)
                        />
                        <Checkbox
                            name="allowMergeQueue"
                            label=t!(service_accounts.merge_queue)
                            hint=t!(service_accounts.merge_queue_hint)
                            checked=form.is_selected("allowMergeQueue", "true", false)
                        />
                    </div>
                    <div class="actions"><Button icon=Glyph::Plus>{t!(service_accounts.trust)}</Button></div>
                </Form>
            </Disclosure>
        </div>
    }
}

#[component]
fn NewToken(account: String, first: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<IssueAccountToken>());
    let labels = [("name", t!(tokens.name)), ("expiresInDays", t!(tokens.expires))];
    let id = |field: &str| format!("{TOKEN_ID_PREFIX}{field}");
    view! {
        <div class="border-t border-line p-4">
            <Disclosure summary=if first { t!(service_accounts.where_elsewhere) } else { t!(tokens.new) } open=form.is_refused()>
                <Form action={form::action::<IssueAccountToken>()}>
                    <ErrorSummary errors=prefixed_errors(form, TOKEN_ID_PREFIX, &labels) />
                    <input type="hidden" name="id" value=account />
                    <IdempotencyKeyInput />
                    <FormRow>
                        <Field name="name" id=id("name") label=t!(tokens.name) required=true error=form.error("name")>
                            <TextInput value=form.value("name", "") autocomplete="off" />
                        </Field>
                        <Field name="expiresInDays" id=id("expiresInDays") label=t!(tokens.expires) error=form.error("expiresInDays")>
                            <Select choices=lifetime_choices() selected=form.value("expiresInDays", "90") blank=t!(tokens.never_expires) />
                        </Field>
                    </FormRow>
                    <div class="actions"><Button icon=Glyph::Plus>{t!(tokens.create)}</Button></div>
                </Form>
            </Disclosure>
        </div>
    }
}

#[component]
fn EditCard(account: ServiceAccountView, teams: Vec<Ref>) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateServiceAccount>());
    let record = Record::ServiceAccount(account.id.into());
    let id = account.id.to_string();
    let active = form.is_selected("active", "true", account.active);
    let stored = ServiceAccountBody {
        name: account.name,
        team: account.team.map(|team| team.id.to_string()),
        scopes: account.scopes.iter().map(|scope| scope.key().to_owned()).collect(),
        active: account.active,
    };
    view! {
        <Card title=t!(service_accounts.edit_title)>
            <Form action={form::action::<UpdateServiceAccount>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=id />
                <ServiceAccountFields form stored teams />
                <Checkbox
                    name="active"
                    label=t!(service_accounts.active)
                    hint=t!(service_accounts.active_hint)
                    checked=active
                />
                <div class="actions"><Button variant=Variant::Primary>{t!(service_accounts.save)}</Button></div>
            </Form>
        </Card>
    }
}
