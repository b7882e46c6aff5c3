//! `/settings/actions/{key}`: one action.

use governance::organization::action::ActionBody;
use governance::support::letters::capital;
use governance::wire::Ref;
use governance::wire::actions::ActionView;
use governance::{Action, Executor, Permission, Scope};
use leptos::prelude::*;
use service::policies::ChangeSubject;
use service::revisions::Record;
use words::view;

use super::new_policy_url;
use crate::actions::{example_target, targets_label};
use crate::app_error::backticks_to_quotes;
use crate::components::requests::badges::RiskBadge;
use crate::components::settings::actions::{ACTION_FORM_ID, ACTION_LABELS, ActionFields};
use crate::components::settings::{DestructiveActionCard, LinkChips, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{
    Badge, Button, Card, Code, CodeBlock, CopyButton, ErrorSummary, Fact, Facts, Form, Glyph, LinkButton, Notice, Tone,
    Variant,
};
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::actions::{ArchiveAction, RestoreAction, UpdateAction};
use crate::session::{Viewer, system, viewer};
use crate::status::to_sentence;
use crate::{AppError, form, page};

/// Shows an action's definition, the policies that protect it, and an example pipeline command.
#[component]
pub fn ActionPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let key: Action = page::param("key")?;
            let (system, viewer) = (system()?, viewer().await?);
            let action = service::actions::show(&system, &viewer.caller, key).await?;
            let policies = service::actions::protecting_policies(&system, &viewer.caller, key).await?;
            let waiting = WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Action(key)).await?;
            Ok::<_, AppError>((viewer, action, policies, system.issuer().is_some(), waiting))
        },
        |(viewer, action, policies, has_issuer, waiting)| render(viewer, action, policies, has_issuer, waiting),
    )
}

fn render(
    viewer: Viewer,
    action: ActionView,
    policies: Vec<Ref>,
    has_issuer: bool,
    waiting: WaitingChanges,
) -> impl IntoView {
    let can_manage = viewer.can(Permission::PoliciesManage);
    let (title, key, archived) = (action.name.clone(), action.key, action.archived);
    let description = if action.description.is_empty() { String::new() } else { to_sentence(&action.description) };
    let badges = view! {
        <RiskBadge risk=action.risk large=true />
        {action.built_in.then(|| view! { <Badge large=true>{t!(settings.built_in)}</Badge> })}
        {archived.then(|| view! { <Badge large=true>{t!(own_actions.archived)}</Badge> })}
    };
    let actions = (can_manage && !archived).then(|| {
        view! { <LinkButton href=new_policy_url(key) icon=Glyph::ShieldCheck>{t!(own_actions.create_policy)}</LinkButton> }
    });
    let stored = match key {
        Action::Custom(key) if can_manage && !archived => {
            viewer.actions.custom_action(key).map(ActionBody::from_action)
        }
        _ => None,
    };
    let pipeline = (!archived && key.executor() == Executor::Caller).then(|| pipeline_example(&action));
    let warnings: Vec<_> =
        action.warnings.iter().map(|warning| view! { <li>{backticks_to_quotes(warning)}</li> }).collect();
    let warnings = (!warnings.is_empty()).then(
        || view! { <Notice tone=Tone::Warn title=t!(own_actions.schema_warnings_title)><ul>{warnings}</ul></Notice> },
    );
    let trust = (can_manage && has_issuer && !archived && governance::request::Access::can_be_role(key)).then(|| {
        let link =
            view! { <a class="link" href=format!("/settings/actions/{key}/credentials")>{t!(credentials.set_up)}</a> };
        view! { <p class="mt-3 text-muted">{rich!(credentials.people_link, link)}</p> }
    });
    let editable = stored.is_some();
    let edit = stored.map(|stored| view! { <EditAction key name=title.clone() stored /> });
    let restore = archived.then(|| view! { <ArchivedNotice key can_restore=can_manage /> });
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Actions
            title
            description
            badges=Some(badges.into_any())
            actions=actions.map(IntoAny::into_any)
        >
            {waiting.notices()}
            {restore}
            {warnings}
            <Card><ActionSummary action policies editable /> {trust}</Card>
            {pipeline}
            {edit}
        </SettingsFrame>
    }
}

/// An action's definition and the policies that protect it.
#[component]
fn ActionSummary(
    action: ActionView,
    policies: Vec<Ref>,
    /// Whether the page also has the edit form, which shows every field except the key.
    editable: bool,
) -> impl IntoView {
    let protected = if policies.is_empty() && !action.archived {
        t!(own_actions.unprotected).into_any()
    } else {
        view! { <LinkChips items=policies base_path="/approval-policies" /> }.into_any()
    };
    let details = (!editable).then(|| read_only_details(&action));
    view! {
        <Facts>
            <Fact term=t!(own_actions.key)><Code>{action.key.to_string()}</Code></Fact>
            {details}
            <Fact term=t!(own_actions.protected_by)>{protected}</Fact>
        </Facts>
    }
}

/// Renders the action's fields for viewers who can't edit them.
fn read_only_details(action: &ActionView) -> impl IntoView + use<> {
    let headline = format!("{} {}", action.verb, example_target(&action.targets));
    let freeze = if action.blocked_by_freeze { t!(own_actions.frozen_refuse) } else { t!(own_actions.frozen_allow) };
    let newer = if action.replaces_older { t!(own_actions.newer_replace) } else { t!(own_actions.newer_keep) };
    let schema = action.payload_schema.as_ref().and_then(|schema| serde_json::to_string_pretty(schema).ok());
    let (targets, kind) = (targets_label(&action.targets), capital(action.kind.into_str()));
    view! {
        <Fact term=t!(own_actions.headline)>{headline}</Fact>
        <Fact term=t!(own_actions.target)>{targets}</Fact>
        <Fact term=t!(own_actions.kind)>{kind}</Fact>
        <Fact term=t!(own_actions.frozen_environments)>{freeze}</Fact>
        <Fact term=t!(own_actions.newer_requests)>{newer}</Fact>
        {schema.map(|text| view! { <Fact term=t!(own_actions.schema)><CodeBlock text label=t!(own_actions.schema) /></Fact> })}
    }
}

/// Renders an example command that waits for approval and then runs the action.
fn pipeline_example(action: &ActionView) -> impl IntoView + use<> {
    let target = match action.targets.last() {
        Some(Scope::Environment) => " --project api --environment production",
        Some(Scope::Project) => " --project api",
        Some(Scope::Cluster) => " --cluster eu-1",
        Some(Scope::Organization) | None => "",
    };
    let payload = if action.payload_schema.is_some() { "payload.json" } else { "change.txt" };
    let text = format!(
        "countersign run --action {}{target} \\\n  --reason 'Why' --payload {payload} -- ./run.sh {payload}",
        action.key
    );
    let command = text.clone();
    view! {
        <Card title=t!(own_actions.pipeline_title) description=t!(own_actions.pipeline_description)>
            <div class="grid gap-2">
                <CodeBlock text label=t!(own_actions.pipeline_example) />
                <div class="actions"><CopyButton text=command label=t!(own_actions.copy_command).to_owned() /></div>
            </div>
        </Card>
    }
}

#[component]
fn EditAction(key: Action, name: String, stored: ActionBody) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateAction>());
    let target = stored.key.clone();
    view! {
        <ErrorSummary title=t!(own_actions.not_archived) errors={form::state_for::<ArchiveAction>().problems(&[])} />
        <Card title=t!(own_actions.edit_title) description=t!(own_actions.edit_description)>
            <Form action={form::action::<UpdateAction>()} id=ACTION_FORM_ID>
                <ErrorSummary errors=form.problems(&ACTION_LABELS) />
                <RevisionInput record=Record::Action(key) form />
                <ActionFields form stored=Some(stored) />
                <div class="actions"><Button variant=Variant::Primary>{t!(own_actions.save)}</Button></div>
            </Form>
        </Card>
        <DestructiveActionCard
            id="archive"
            title=t!(own_actions.archive_title)
            text=t!(own_actions.archive_text)
            question=t!(own_actions.archive_question, name)
            action={form::action::<ArchiveAction>()}
            target
            icon=Glyph::Archive
        />
    }
}

/// A notice that the action is archived, with a button to restore it.
#[component]
fn ArchivedNotice(key: Action, can_restore: bool) -> impl IntoView {
    let restore = can_restore.then(|| {
        view! {
            <Form action={form::action::<RestoreAction>()} bare=true>
                <input type="hidden" name="id" value=key.to_string() />
                <Button icon=Glyph::Undo2>{t!(own_actions.restore)}</Button>
            </Form>
        }
    });
    view! {
        <ErrorSummary title=t!(own_actions.not_restored) errors={form::state_for::<RestoreAction>().problems(&[])} />
        <Notice title=t!(own_actions.archived_title)><p>{t!(own_actions.archived_text)}</p>{restore}</Notice>
    }
}
