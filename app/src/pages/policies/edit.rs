//! `/approval-policies/{id}/edit`: the editor that saves a new version of a policy.

use governance::ids::TemplateId;
use governance::wire::comparisons::ComparisonView;
use governance::wire::policies::{BindingView, PolicyView};
use governance::wire::replays::ReplayView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::policies::ChangeSubject;
use words::view;

use super::{data, policy_breadcrumbs};
use crate::components::policies::editor::{NewPolicyDefaults, PolicyEditor, PolicyEditorOptions};
use crate::form::{self, FormState};
use crate::kit::{Notice, PageHeader, Tone};
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PreviewPolicy;
use crate::server_functions::policies::save::SavePolicy;
use crate::session::system;
use crate::{AppError, page};

#[component]
pub fn EditPolicyPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let id: TemplateId = page::param("id")?;
            let viewer = data::require_policy_manager().await?;
            let system = system()?;
            let policy = service::policies::show(&system, &viewer.caller, id).await?;
            if policy.archived {
                return Err(AppError::new(409, t!(editor.archived)));
            }
            let form = submitted_form();
            let replay = data::replay(Some(id), &form).await;
            let draft = match form.refused {
                Some(_) => PolicyForm::from(&form).into_body(),
                None => policy.body.clone(),
            };
            // Ignore errors here, because the form shows validation errors next to their fields.
            let comparison = service::policies::compare_draft(&system, &viewer.caller, id, &draft).await.ok();
            let editor = data::EditorContext::load(&system, &viewer.caller).await?;
            let mut options = editor.options();
            options.places = data::place_choices(&system, &viewer.caller, &policy.bindings).await?;
            let waiting = WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Policy(id)).await?;
            Ok((policy, editor, options, form, comparison, replay, waiting))
        },
        |(policy, editor, options, form, comparison, replay, waiting)| {
            render(policy, &editor, options, form, comparison, replay, waiting)
        },
    )
}

fn render(
    policy: PolicyView,
    context: &data::EditorContext,
    options: PolicyEditorOptions,
    form: FormState,
    comparison: Option<ComparisonView>,
    replay: Option<Result<ReplayView, AppError>>,
    waiting: WaitingChanges,
) -> impl IntoView + use<> {
    let id = policy.id;
    let preview = context.preview(Some(id), &form, &policy.body, &NewPolicyDefaults::default());
    let name = |binding: &BindingView| match binding.resource {
        Some(_) => binding.name.clone(),
        None => t!(editor.place_organization).to_owned(),
    };
    let bound: Vec<String> = policy.bindings.iter().map(name).collect();
    let conflict_notice = form.is_outdated().then(|| {
        let href = format!("/approval-policies/{id}/versions");
        view! {
            <Notice tone=Tone::Warn title=t!(editor.conflict_title) live=true>
                {rich!(editor.conflict_text, link = <a class="link" href=href>{t!(editor.conflict_link, version = policy.version)}</a>)}
            </Notice>
        }
    });
    view! {
        <Title text=t!(editor.edit_title, name = policy.body.name) />
        <div class="page">
            <PageHeader
                title=t!(editor.edit_title, name = policy.body.name)
                description=t!(editor.edit_description, version = policy.version + 1)
                breadcrumb=policy_breadcrumbs(&policy.body.name, id)
            />
            {conflict_notice}
            {waiting.notices()}
            <PolicyEditor
                form
                stored=policy.body
                preview
                replay
                options
                edited=Some(id)
                bound_to=bound
                comparison
                action={form::action::<SavePolicy>()}
                submit=t!(editor.save)
                back=format!("/approval-policies/{id}")
            />
        </div>
    }
}

/// Returns the form as it was submitted to save or preview the policy.
fn submitted_form() -> FormState {
    let form = form::state_for::<SavePolicy>();
    if form.refused.is_some() { form } else { form::state_for::<PreviewPolicy>() }
}
