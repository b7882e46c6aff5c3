//! `/approval-policies/new`: a new policy, from scratch, from an example (`?preset=`) or for an action (`?action=`).

use governance::organization::action::Definition;
use governance::policy::PolicyBody;
use governance::{Permission, Scope};
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use super::{breadcrumbs, data};
use crate::components::policies::editor::PolicyEditor;
use crate::components::policies::{PresetLinks, find_preset};
use crate::form::{self, FormState};
use crate::kit::PageHeader;
use crate::server_functions::policies::compare::compare_with_current;
use crate::server_functions::policies::create::CreatePolicy;
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PreviewPolicy;
use crate::session::system;
use crate::{AppError, page};

#[component]
pub fn NewPolicyPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = data::require_policy_manager().await?;
            let system = system()?;
            let editor = data::EditorContext::load(&system, &viewer.caller).await?;
            let mut options = editor.options();
            options.places = data::place_choices(&system, &viewer.caller, &[]).await?;
            let creates_teams = viewer.can(Permission::MembersManage);
            let preset = page::query("preset").as_deref().and_then(find_preset);
            let action = page::query("action").and_then(|key| options.actions.find(&key).ok());
            let action = action.and_then(|action| options.actions.definition(action)).cloned();
            let form = submitted_form();
            let replay = data::replay(None, &form).await;
            // Ignore errors here, because the form shows validation errors next to their fields.
            let comparison = match form.refused {
                Some(_) => compare_with_current(None, PolicyForm::from(&form).into_draft()).await.ok(),
                None => None,
            };
            Ok::<_, AppError>((editor, options, creates_teams, preset, action, form, replay, comparison))
        },
        |(editor, options, creates_teams, preset, action, form, replay, comparison)| {
            let chosen = preset.as_ref().map(|preset| preset.key).unwrap_or_default();
            let mut stored = match (preset, action) {
                (Some(preset), _) => preset.body,
                (None, Some(action)) => policy_for_action(&action),
                (None, None) => PolicyBody::default(),
            };
            let start = editor.initial_values(&mut stored, creates_teams);
            let preview = editor.preview(None, &form, &stored, &start);
            // Hide the presets after a submission, so that no one discards their input by mistake.
            let presets = form.refused.is_none().then(|| view! { <PresetLinks chosen /> });
            view! {
                <Title text=t!(editor.new_title) />
                <div class="page">
                    <PageHeader
                        title=t!(editor.new_title)
                        description=t!(editor.new_description)
                        breadcrumb=breadcrumbs()
                    />
                    {presets}
                    <PolicyEditor
                        form
                        stored
                        preview
                        replay
                        comparison
                        options
                        defaults=start
                        action={form::action::<CreatePolicy>()}
                        submit=t!(editor.create)
                        back="/approval-policies"
                    />
                </div>
            }
        },
    )
}

/// Returns the form as it was submitted to create or preview the policy.
fn submitted_form() -> FormState {
    let form = form::state_for::<CreatePolicy>();
    if form.refused.is_some() { form } else { form::state_for::<PreviewPolicy>() }
}

/// Returns a new policy for one action. It has organization scope if the action can target more than environments.
fn policy_for_action(action: &Definition) -> PolicyBody {
    let scope = if *action.targets == [Scope::Environment] { "" } else { Scope::Organization.into_str() };
    PolicyBody {
        name: action.name.to_string(),
        scope: scope.to_owned(),
        actions: vec![action.action.to_string()],
        ..PolicyBody::default()
    }
}
