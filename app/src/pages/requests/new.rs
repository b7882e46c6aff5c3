//! `/requests/new`: the form that opens a request with an action, target, reason and payload.

use governance::gate::Requestable;
use governance::ids::RequestId;
use governance::timing::zone::Tz;
use governance::wire::directory::{ClusterView, ProjectView};
use governance::{Permission, Place};
use leptos::prelude::*;
use leptos_meta::Title;
use service::{System, break_glass, directory, requests};
use words::view;

use super::fields::{self, RequestFormValues};
use super::options::options_section;
use crate::components::break_glass::SessionAction;
use crate::components::requests::preview::{LiveRequestPreview, first_payload};
use crate::form::{self, FormState, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, Choice, Crumb, Disclosure, ErrorSummary, Field, Form, FormFooter, FormRow, Glyph, LinkButton, Notice,
    PageHeader, Select, TextArea, TextInput, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::requests::{GatePreview, OpenRequest, load_gate_preview};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// The form's element id, which the live preview uses to watch its fields.
const FORM_ID: &str = "new-request";

/// The field names and their labels, in form order.
const LABELS: [(&str, &str); 13] = [
    ("action", t!(new_request.action_label)),
    ("target.environment", t!(new_request.environment_label)),
    ("target.project", t!(new_request.project_label)),
    ("target", t!(new_request.target_label)),
    ("target.cluster", t!(new_request.cluster_label)),
    ("reason", t!(new_request.reason_label)),
    ("notBefore", t!(timing.not_before_label)),
    ("notAfter", t!(timing.not_after_label)),
    ("artifact", t!(timing.artifact_label)),
    ("ticket", t!(timing.ticket_label)),
    ("payload.text", t!(new_request.payload_label)),
    ("payload.mediaType", t!(new_request.media_type_label)),
    ("payload.before", t!(new_request.before_label)),
];

struct NewRequestPageData {
    fields: RequestFormValues,
    form: FormState,
    projects: Vec<ProjectView>,
    clusters: Vec<ClusterView>,
    requestable: Requestable,
    /// The initial preview of the gate's decision. `None` until an action is chosen.
    initial_preview: Option<Result<GatePreview, AppError>>,
    /// The number of the request that is being resubmitted.
    resubmitted_number: Option<u64>,
    can_define_actions: bool,
    zone: Tz,
}

#[component]
pub fn NewRequestPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let (system, viewer) = (system()?, viewer().await?);
            if !viewer.can(Permission::RequestsOpen) {
                return Err(service::Error::Forbidden(Permission::RequestsOpen).into());
            }
            let caller = &viewer.caller;
            let projects = directory::projects::list(&system, caller).await?;
            let clusters = directory::clusters::list(&system, caller).await?;
            let _memory;
            let earlier = match page::query("from") {
                Some(id) => {
                    let id: RequestId = id.parse().map_err(|_| AppError::not_found())?;
                    let overview = requests::overview(&system, caller, id).await?;
                    _memory = overview.memory;
                    if !overview.can_reveal_secrets {
                        // The form would show the secrets. This fails if there are any.
                        requests::payload(&system, caller, id).await?;
                    }
                    Some(overview.detail)
                }
                None => None,
            };
            let form = form::state_for::<OpenRequest>();
            let fields = match &earlier {
                Some(earlier) => RequestFormValues::from_request(earlier, &projects),
                None => load_session_values(&system, &viewer, &projects, &clusters).await?.unwrap_or_default(),
            };
            let fields = fields.with_submitted(&form);
            let first = match fields.action.as_str() {
                "" => None,
                action => {
                    Some(load_gate_preview(action, &fields.target(), &fields.reason, fields.options.clone()).await)
                }
            };
            let earlier = earlier.map(|earlier| earlier.request.number);
            let can_define_actions = viewer.can(Permission::PoliciesManage);
            Ok::<_, AppError>(NewRequestPageData {
                fields,
                form,
                projects,
                clusters,
                requestable: requests::requestable(&system, caller).await?,
                initial_preview: first,
                resubmitted_number: earlier,
                can_define_actions,
                zone: Moment::for_caller(&system, caller).await?.zone,
            })
        },
        render,
    )
}

/// Returns the values for the action of the user's break-glass session that the URL names, or for its only action.
async fn load_session_values(
    system: &System,
    viewer: &Viewer,
    projects: &[ProjectView],
    clusters: &[ClusterView],
) -> Result<Option<RequestFormValues>, AppError> {
    let Some(active) = &viewer.active_break_glass.mine else { return Ok(None) };
    let session = break_glass::show(system, &viewer.caller, active.id).await?;
    let (all, key) = (SessionAction::all(&session, &viewer.actions), page::query("session-action"));
    let action = all.iter().find(|one| all.len() == 1 || Some(one.key()) == key);
    Ok(action.map(|action| RequestFormValues::from_session(action, &session.reason, projects, clusters)))
}

fn render(data: NewRequestPageData) -> impl IntoView {
    let NewRequestPageData {
        fields,
        form,
        projects,
        clusters,
        requestable,
        initial_preview: first,
        resubmitted_number: earlier,
        can_define_actions: defines,
        zone,
    } = data;
    let title =
        earlier.map_or_else(|| t!(new_request.title).to_owned(), |number| t!(new_request.resubmit_title, number));
    let mut breadcrumb = vec![Crumb::new(t!(inbox.title), "/approvals")];
    breadcrumb.extend(
        earlier.map(|number| Crumb::new(format!("#{number}"), format!("/approvals/{}", fields.resubmission_of))),
    );
    let problems = error_summary(&form);
    let resubmission_of = fields.resubmission_of.clone();
    let action = fields.action.clone();
    let choices = RequestChoices::new(&fields, &projects, &clusters, &requestable);
    let what = action_and_target_card(fields.clone(), form.clone(), choices, defines, zone);
    let change = payload_card(fields, form);
    let access = (!clusters.is_empty())
        .then(|| view! { <LinkButton href="/requests/access" icon=Glyph::KeyRound>{t!(access.link)}</LinkButton> })
        .into_any();
    view! {
        <Title text=title.clone() />
        <div class="page">
            <PageHeader
                title
                breadcrumb
                description=t!(new_request.description)
                actions=access
            />
            <div class="split split-wide">
                <Form action={form::action::<OpenRequest>()} id=FORM_ID>
                    {problems}
                    <input type="hidden" name="resubmissionOf" value=resubmission_of />
                    <IdempotencyKeyInput />
                    {what}
                    {change}
                    <FormFooter>
                        <Button variant=Variant::Primary icon=Glyph::Plus>{t!(new_request.submit)}</Button>
                        <LinkButton href="/approvals" variant=Variant::Ghost>{t!(new_request.discard)}</LinkButton>
                    </FormFooter>
                </Form>
                <aside aria-label=t!(new_request.preview_title)><LiveRequestPreview form=FORM_ID action initial=first /></aside>
            </div>
        </div>
    }
}

/// Renders the form's general error, or a summary of its field errors.
fn error_summary(form: &FormState) -> Option<impl IntoView + use<>> {
    let refused = form.refused.clone().filter(|refused| !refused.message.is_empty())?;
    if refused.errors.is_empty() {
        return Some(
            view! {
                <Notice tone=Tone::Danger live=true title=refused.message>
                    <ul>{refused.details.into_iter().map(|detail| view! { <li>{detail}</li> }).collect_view()}</ul>
                </Notice>
            }
            .into_any(),
        );
    }
    let title = if refused.details.is_empty() { String::new() } else { refused.message };
    Some(view! { <ErrorSummary title errors=form.problems(&LABELS) /> }.into_any())
}

/// The actions and targets that the user can request, and those that the form already has.
struct RequestChoices {
    actions: Vec<Choice>,
    projects: Vec<Choice>,
    environments: Vec<Choice>,
    clusters: Vec<Choice>,
}

impl RequestChoices {
    fn new(
        chosen: &RequestFormValues,
        projects: &[ProjectView],
        clusters: &[ClusterView],
        requestable: &Requestable,
    ) -> Self {
        let mut projects = projects.to_vec();
        for project in &mut projects {
            project.environments.retain(|environment| {
                requestable.has_target(Place::Environment(environment.id.into()))
                    || environment.id.to_string() == chosen.environment
            });
        }
        let environments = fields::environment_choices(&projects);
        projects.retain(|project| {
            requestable.has_target(Place::Project(project.id.into())) || project.slug == chosen.project
        });
        let mut clusters = clusters.to_vec();
        clusters.retain(|cluster| {
            requestable.has_target(Place::Cluster(cluster.id.into())) || cluster.slug == chosen.cluster
        });
        Self {
            actions: fields::requestable_action_choices(|action| requestable.has_action(action), &chosen.action),
            projects: fields::project_choices(&projects),
            environments,
            clusters: fields::cluster_choices(&clusters),
        }
    }
}

fn action_and_target_card(
    fields: RequestFormValues,
    form: FormState,
    choices: RequestChoices,
    can_define_actions: bool,
    zone: Tz,
) -> impl IntoView + use<> {
    let actions_link =
        if can_define_actions { t!(new_request.define_action_link) } else { t!(new_request.actions_link) };
    let RequestChoices { actions, projects, environments, clusters } = choices;
    let [action_error, environment_error, project_error, cluster_error] =
        ["action", "target.environment", "target.project", "target.cluster"].map(|field| form.error(field));
    let options = options_section(fields.options, &form, zone);
    let has_other_target = [&fields.project, &fields.cluster].iter().any(|slug| !slug.is_empty())
        || project_error.is_some()
        || cluster_error.is_some();
    view! {
        <Card title=t!(new_request.target_title)>
            <div class="form">
                <FormRow>
                    <Field name="action" label=t!(new_request.action_label) required=true error=action_error>
                        <Select choices=actions selected=fields.action blank=t!(new_request.choose_action) />
                        <p class="field-hint"><a class="link" href="/settings/actions">{actions_link}</a></p>
                    </Field>
                    <Field name="target.environment" label=t!(new_request.environment_label) error=environment_error
                        hint=t!(new_request.environment_hint)>
                        <Select choices=environments selected=fields.environment blank=t!(new_request.no_environment) />
                    </Field>
                </FormRow>
                <Disclosure summary=t!(new_request.other_target_summary) open=has_other_target>
                    <FormRow>
                        <Field name="target.project" label=t!(new_request.project_label) error=project_error>
                            <Select choices=projects selected=fields.project blank=t!(new_request.no_project) />
                        </Field>
                        <Field name="target.cluster" label=t!(new_request.cluster_label) error=cluster_error>
                            <Select choices=clusters selected=fields.cluster blank=t!(new_request.no_cluster) />
                        </Field>
                    </FormRow>
                </Disclosure>
                <Field name="reason" label=t!(new_request.reason_label) error=form.error("reason")
                    hint=t!(new_request.reason_hint)>
                    <TextArea rows=3 value=fields.reason />
                </Field>
                {options}
            </div>
        </Card>
    }
}

fn payload_card(fields: RequestFormValues, form: FormState) -> impl IntoView {
    let types = ["application/yaml", "application/json", "text/plain", "text/x-diff"];
    let offered = types.map(|kind| view! { <option value=kind></option> }).into_iter().collect_view();
    let (media_type, text) = match first_payload(&fields.action) {
        (media_type, text) if fields.text.is_empty() && !text.is_empty() => (media_type.to_owned(), text),
        (media_type, _) if fields.media_type.is_empty() => (media_type.to_owned(), fields.text),
        _ => (fields.media_type, fields.text),
    };
    let error = form.error("payload.text").or_else(|| form.error("payload"));
    let with_before = !fields.before.is_empty() || form.error("payload.before").is_some();
    view! {
        <Card title=t!(new_request.payload_title) description=t!(new_request.payload_description)>
            <div class="form">
                <Field name="payload.text" label=t!(new_request.payload_label) error hint=t!(new_request.payload_hint)>
                    <TextArea rows=8 mono=true class="min-h-44" value=text />
                </Field>
                <Field name="payload.mediaType" label=t!(new_request.media_type_label) error=form.error("payload.mediaType")>
                    <TextInput value=media_type mono=true attr:list="media-types" />
                </Field>
                <datalist id="media-types">{offered}</datalist>
                <Disclosure summary=t!(new_request.before_summary) open=with_before>
                    <Field name="payload.before" label=t!(new_request.before_label) error=form.error("payload.before") hint=t!(new_request.before_hint)>
                        <TextArea rows=6 mono=true class="min-h-32" value=fields.before />
                    </Field>
                </Disclosure>
            </div>
        </Card>
    }
}

#[cfg(test)]
mod tests {
    use crate::kit::Choice;
    use crate::pages::requests::fields;

    #[test]
    fn form_does_not_offer_binding_changes_or_break_glass() {
        let offered: Vec<String> =
            fields::requestable_action_choices(|_| true, "").into_iter().map(|Choice { value, .. }| value).collect();
        assert_eq!(offered.len(), 14);
        assert!(!offered.contains(&"break_glass.initiate".to_owned()));
        assert!(!offered.contains(&"environment.policy_update".to_owned()));
    }
}
