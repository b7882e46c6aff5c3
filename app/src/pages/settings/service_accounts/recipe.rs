//! `/settings/service-accounts/{id}/pipelines/{pipeline}`: a trusted pipeline's recipe, and its first request.

use crate::components::settings::cluster_gate::gate_path;
use governance::CodeHost;
use governance::delivery::pipelines::TrustedPipeline;
use governance::ids::{ClusterId, TokenId};
use governance::organization::resources::ClusterGateMode;
use governance::policy::production::production_names;
use governance::support::names;
use governance::wire::directory::{EnvironmentView, TokenView};
use governance::wire::requests::RequestWithContext;
use leptos::prelude::*;
use service::accounts::code_hosts;
use service::directory::environments;
use service::page::PageRequest;
use service::requests::{self, RequestQuery};
use service::{Caller, System, cluster_gates, reruns, service_accounts};
use words::view;

use super::require_account_manager;
use crate::components::requests::row::RequestRow;
use crate::components::settings::{AccountAccess, EnvironmentAccess, SettingsFrame, SettingsSection};
use crate::kit::{Button, Card, Choice, Code, CodeBlock, CopyButton, Crumb, Field, Notice, Select, Tone};
use crate::recipes::{DownloadFolder, Recipe, RecipeKind, is_local};
use crate::server_functions::reruns::PAGE_URL as RERUNS_URL;
use crate::session::{Viewer, system};
use crate::{AppError, page};

const TERRAFORM_ACTION: &str = "terraform.apply";

/// Each kind of recipe, with its value in the query and its label.
const KINDS: [(RecipeKind, &str, &str); 3] = [
    (RecipeKind::Release, "release", t!(recipe.kind_release)),
    (RecipeKind::Terraform, "terraform", t!(recipe.kind_terraform)),
    (RecipeKind::ArgoCd, "argocd", t!(recipe.kind_argocd)),
];

struct RecipePageData {
    kind: RecipeKind,
    viewer: Viewer,
    token: TokenView,
    pipeline: TrustedPipeline,
    server_url: String,
    environments: Vec<EnvironmentView>,
    /// The environment that the recipe deploys to.
    target: Option<EnvironmentView>,
    /// Whether the account has no grant there.
    is_refused: bool,
    has_download: bool,
    /// A cluster whose gate would deny the recipe's sync.
    closed_gate: Option<ClusterId>,
    /// Whether Countersign re-runs the pipeline's jobs.
    has_reruns: bool,
    /// Whether Countersign couldn't tell that the viewer started a job.
    lacks_name: bool,
    /// The number of the pipeline's newest request, and that request if the viewer can read it.
    newest: Option<(u64, Option<RequestWithContext>)>,
}

#[component]
pub fn RecipePage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<RecipePageData, AppError> {
    let has_download = use_context::<DownloadFolder>().is_some_and(|folder| folder.serves_hosted_runners());
    let (account, token_id): (_, TokenId) = (page::param("id")?, page::param("pipeline")?);
    let (system, viewer) = (system()?, require_account_manager().await?);
    let caller = &viewer.caller;
    let mut tokens = service_accounts::show(&system, caller, account).await?.tokens.into_iter();
    let token =
        tokens.find(|token| token.id == token_id.0 && token.revoked_at.is_none()).ok_or_else(AppError::not_found)?;
    let pipeline = token.pipeline.clone().ok_or_else(AppError::not_found)?;
    let environments = environments::list(&system, caller).await?;
    let chosen = page::query("environment").and_then(|id| environments.iter().find(|one| one.id.to_string() == id));
    let access = AccountAccess::load(&system, caller, Some(account)).await?;
    let mut newest = None;
    if let Some(number) = service_accounts::newest_request(&system, caller, token_id).await? {
        let filter = RequestQuery { number: Some(number), ..RequestQuery::default() };
        let mut found = requests::list_with_context(&system, caller, &filter, &PageRequest::default()).await?;
        newest = Some((number, found.items.pop()));
    }
    let target = chosen.or_else(|| likely_target(&environments, &pipeline, &access)).cloned();
    let kind = KINDS.iter().find(|(_, word, _)| page::query("kind").as_deref() == Some(word));
    let kind = kind.map_or(RecipeKind::Release, |(kind, ..)| *kind);
    let closed_gate = match kind {
        RecipeKind::ArgoCd => find_closed_gate(&system, caller, &token.owner.name).await?,
        _ => None,
    };
    let issuers = reruns::list_tokens(&system, caller).await?;
    Ok(RecipePageData {
        has_reruns: issuers.iter().any(|one| one.issuer == pipeline.issuer && one.is_usable()),
        kind,
        closed_gate,
        is_refused: target.as_ref().map(access.by_environment()) == Some(EnvironmentAccess::Refused),
        target,
        lacks_name: pipeline.host == CodeHost::GitHub && code_hosts::show(&system, caller).await?.github.is_none(),
        server_url: system.base_url().to_owned(),
        viewer,
        token,
        pipeline,
        environments,
        has_download,
        newest,
    })
}

/// Returns a gate that sees Argo CD, unless one lets the account sync. Argo CD can run in another cluster than its target.
async fn find_closed_gate(system: &System, caller: &Caller, account: &str) -> Result<Option<ClusterId>, AppError> {
    let mut closed = None;
    for (cluster, state) in cluster_gates::states(system, caller).await? {
        let gate = cluster_gates::show(system, caller, cluster).await?;
        if gate.sync_accounts.iter().any(|name| name == account) {
            return Ok(None);
        }
        let sees_argocd = gate.settings.argocd_namespace.is_some_and(|name| !name.is_empty());
        if state.mode != ClusterGateMode::Off && sees_argocd {
            closed.get_or_insert(cluster);
        }
    }
    Ok(closed)
}

/// Prefers the project that is named like the repository, then one that the account can deploy, then the trusted
/// environment, then production. Returns `None` if several projects are equally likely.
fn likely_target<'a>(
    all: &'a [EnvironmentView],
    pipeline: &TrustedPipeline,
    access: &AccountAccess,
) -> Option<&'a EnvironmentView> {
    let repository = pipeline.repository.rsplit('/').next().unwrap_or_default();
    let production = production_names(all.iter().map(|environment| environment.name.as_str()));
    let access_to = access.by_environment();
    let of_project =
        |environment: &EnvironmentView| (names::same(&environment.project.name, repository), access_to(environment));
    let best = all.iter().rev().max_by_key(|environment| {
        let is_trusted = pipeline.environment.as_ref().is_some_and(|name| names::same(name, &environment.name));
        (of_project(environment), is_trusted, production.contains(&environment.name))
    })?;
    all.iter().all(|other| other.project.id == best.project.id || of_project(other) < of_project(best)).then_some(best)
}

fn render(data: RecipePageData) -> impl IntoView {
    let missing = missing_steps(&data);
    let RecipePageData { kind, viewer, token, pipeline, server_url, environments, target, newest, has_reruns, .. } =
        data;
    let recipe = Recipe::new(kind, &pipeline, &server_url, target.as_ref());
    let Recipe { path, text } = if has_reruns { recipe.with_short_wait() } else { recipe };
    let wait = if has_reruns {
        t!(reruns.recipe_on).into_any()
    } else {
        let link = view! { <a class="link" href=RERUNS_URL>{t!(reruns.turn_on)}</a> };
        view! { {rich!(reruns.recipe_off, link)} }.into_any()
    };
    let chooser = recipe_form(kind, &environments, target.as_ref());
    let file = view! { <Code>{path}</Code> };
    let instructions = match kind {
        RecipeKind::Release => view! { {rich!(recipe.save_as, path = file, render = <Code>"./render.sh"</Code>, deploy = <Code>"./deploy.sh"</Code>)} }.into_any(),
        RecipeKind::Terraform => view! { {rich!(recipe.save_terraform_as, path = file, stack = <Code>"STACK"</Code>)} }.into_any(),
        RecipeKind::ArgoCd => view! { {rich!(recipe.save_argocd_as, path = file, app = <Code>"APP"</Code>, server = <Code>"ARGOCD_SERVER"</Code>, token = <Code>"ARGOCD_AUTH_TOKEN"</Code>)} }.into_any(),
    };
    let manual = if kind == RecipeKind::ArgoCd {
        ("/docs/argo-cd", t!(recipe.argocd_manual))
    } else {
        ("/docs/pipelines", t!(recipe.manual))
    };
    let (me, moment) = (viewer.caller.member, viewer.moment);
    let arrival = match newest {
        Some((_, Some(request))) => view! { <ul class="rows"><RequestRow request me moment /></ul> }.into_any(),
        Some((number, None)) => view! { <p class="p-4">{t!(recipe.private_request, number)}</p> }.into_any(),
        None => view! { <p class="p-4 text-muted">{t!(recipe.waiting)}</p> }.into_any(),
    };
    let parent_crumbs = vec![Crumb::new(token.owner.name, format!("/settings/service-accounts/{}", token.owner.id))];
    view! {
        <SettingsFrame viewer section=SettingsSection::ServiceAccounts title=t!(recipe.title) description=token.name parent_crumbs>
            {missing}
            <Card title=t!(recipe.file_title)>
                <div class="grid grid-cols-1 gap-3">
                    {chooser}
                    <p>{instructions} " " {wait}</p>
                    <CodeBlock label=path text=text.clone() />
                    <div class="actions">
                        <CopyButton text label=t!(recipe.copy).to_owned() />
                        <a class="link" href=manual.0>{manual.1}</a>
                    </div>
                </div>
            </Card>
            <Card title=t!(recipe.request_title) flush=true>
                <div id="first-request" data-live="" data-live-requests="">{arrival}</div>
            </Card>
        </SettingsFrame>
    }
}

fn recipe_form(kind: RecipeKind, environments: &[EnvironmentView], target: Option<&EnvironmentView>) -> AnyView {
    let choice =
        |one: &EnvironmentView| Choice::new(one.id.to_string(), format!("{} / {}", one.project.name, one.name));
    let choices: Vec<Choice> = environments.iter().map(choice).collect();
    let selected = target.map(|one| one.id.to_string()).unwrap_or_default();
    let blank = if target.is_none() { t!(recipe.no_choice) } else { "" };
    let target = (choices.len() > 1)
        .then(|| view! { <Field name="environment" label=t!(recipe.target)><Select choices selected blank /></Field> });
    let kinds = KINDS.map(|(_, word, label)| Choice::new(word, label)).to_vec();
    let kind = KINDS.iter().find(|(one, ..)| *one == kind).map_or("", |(_, word, _)| word);
    view! {
        <form method="get" class="flex flex-wrap items-end gap-2">
            <Field name="kind" label=t!(recipe.kind)><Select choices=kinds selected=kind /></Field>
            {target}
            <Button>{t!(recipe.update)}</Button>
        </form>
    }
    .into_any()
}

/// Names what would make the first run fail.
fn missing_steps(data: &RecipePageData) -> AnyView {
    let link = |href: &'static str, label: &'static str| view! { <a class="link" href=href>{label}</a> };
    let mut steps = Vec::new();
    if !data.has_download {
        let link = link("/docs/install#downloads-for-jobs", t!(recipe.add_download));
        steps.push(
            view! { {rich!(recipe.no_download, link, command = <Code>"cargo install --path cli --locked"</Code>)} }
                .into_any(),
        );
    }
    if is_local(&data.server_url) {
        steps.push(t!(recipe.local_server).into_any());
    } else if !data.server_url.starts_with("https://") {
        steps.push(t!(recipe.no_https).into_any());
    }
    if data.target.is_none() && !data.environments.is_empty() {
        steps.push(t!(recipe.choose_target).into_any());
    } else if data.target.is_none() {
        let link = link("/settings/projects/new", t!(recipe.create_project));
        steps.push(view! { {rich!(recipe.no_target, link)} }.into_any());
    }
    if data.kind == RecipeKind::Terraform && data.viewer.actions.find(TERRAFORM_ACTION).is_err() {
        let link = link("/settings/actions", t!(recipe.turn_on_action));
        steps.push(view! { {rich!(recipe.no_action, link, action = <Code>{TERRAFORM_ACTION}</Code>)} }.into_any());
    }
    if let Some(cluster) = data.closed_gate {
        let link = view! { <a class="link" href=gate_path(cluster)>{t!(recipe.open_gate)}</a> };
        steps.push(view! { {rich!(recipe.no_sync, link)} }.into_any());
    }
    if data.is_refused {
        let href = format!("/settings/service-accounts/{}#access", data.token.owner.id);
        let link = view! { <a class="link" href=href>{t!(recipe.give_access)}</a> };
        steps.push(view! { {rich!(recipe.no_access, link)} }.into_any());
    }
    if data.lacks_name {
        let link = link("/account#code-hosts", t!(recipe.enter_name));
        steps.push(view! { {rich!(recipe.no_name, link)} }.into_any());
    }
    let steps: Vec<_> = steps.into_iter().map(|step| view! { <p>{step}</p> }).collect();
    (!steps.is_empty()).then(|| view! { <Notice tone=Tone::Warn title=t!(recipe.missing_title)><div class="grid gap-2">{steps}</div></Notice> }).into_any()
}
