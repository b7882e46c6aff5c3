//! The values and picker choices of the new request form.

use governance::Action;
use governance::Payload;
use governance::wire::directory::{ClusterView, ProjectView};
use governance::wire::requests::TargetBody;
use service::requests::RequestDetail;

use crate::actions;
use crate::components::break_glass::SessionAction;
use crate::components::requests::is_in_request_form;
use crate::components::resources::cluster_label;
use crate::form::FormState;
use crate::kit::Choice;
use crate::server_functions::requests::OptionFields;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestFormValues {
    pub action: String,
    pub project: String,
    pub environment: String,
    pub cluster: String,
    pub reason: String,
    pub media_type: String,
    /// The payload's text.
    pub text: String,
    /// The current content that the payload replaces, for the diff.
    pub before: String,
    pub resubmission_of: String,
    pub options: OptionFields,
}

impl RequestFormValues {
    /// Copies the values of an earlier request, to resubmit it.
    pub fn from_request(earlier: &RequestDetail, projects: &[ProjectView]) -> Self {
        let request = &earlier.request;
        let target = request.target.body();
        let project = projects.iter().find(|project| Some(&project.slug) == target.project.as_ref());
        let find_environment = |name: &str| project?.environments.iter().find(|environment| environment.name == name);
        let environment = target.environment.as_deref().and_then(find_environment);
        let (text, before) = match &earlier.payload {
            Some(payload) => (payload.text(), payload.before().unwrap_or_default()),
            None => Default::default(),
        };
        Self {
            action: if is_in_request_form(request.action) { request.action.key().to_owned() } else { String::new() },
            // The environment's id implies its project.
            project: target.project.filter(|_| environment.is_none()).unwrap_or_default(),
            environment: environment.map(|environment| environment.id.to_string()).unwrap_or_default(),
            cluster: target.cluster.unwrap_or_default(),
            reason: request.reason.clone(),
            media_type: earlier.payload.as_ref().map(Payload::media_type).unwrap_or_default().to_owned(),
            text,
            before,
            resubmission_of: request.id.to_string(),
            // A new attempt needs a new start time.
            options: OptionFields {
                artifact: request.artifact.clone().unwrap_or_default(),
                ticket: request.tickets.iter().map(|ticket| ticket.reference.as_str()).collect::<Vec<_>>().join(", "),
                ..OptionFields::default()
            },
        }
    }

    /// Fills in an action of the user's break-glass session, with the session's reason.
    pub fn from_session(
        action: &SessionAction,
        reason: &str,
        projects: &[ProjectView],
        clusters: &[ClusterView],
    ) -> Self {
        let id = action.target.as_ref().and_then(|place| place.id);
        let environments = projects.iter().flat_map(|project| &project.environments);
        Self {
            action: action.action.key().to_owned(),
            project: projects.iter().find(|one| Some(one.id) == id).map(|one| one.slug.clone()).unwrap_or_default(),
            environment: environments
                .map(|one| one.id)
                .find(|one| Some(*one) == id)
                .map(|id| id.to_string())
                .unwrap_or_default(),
            cluster: clusters.iter().find(|one| Some(one.id) == id).map(|one| one.slug.clone()).unwrap_or_default(),
            reason: reason.to_owned(),
            ..Self::default()
        }
    }

    /// Overrides these values with the submitted ones, if the form was submitted.
    pub fn with_submitted(self, form: &FormState) -> Self {
        let value = |name: &str, stored: &str| form.value(name, stored);
        Self {
            action: value("action", &self.action),
            project: value("target.project", &self.project),
            environment: value("target.environment", &self.environment),
            cluster: value("target.cluster", &self.cluster),
            reason: value("reason", &self.reason),
            media_type: value("payload.mediaType", &self.media_type),
            text: value("payload.text", &self.text),
            before: value("payload.before", &self.before),
            resubmission_of: value("resubmissionOf", &self.resubmission_of),
            options: OptionFields {
                next_window: value("options[nextWindow]", ""),
                not_before: value("options[notBefore]", ""),
                not_after: value("options[notAfter]", ""),
                artifact: value("options[artifact]", &self.options.artifact),
                ticket: value("options[ticket]", &self.options.ticket),
            },
        }
    }

    pub fn target(&self) -> TargetBody {
        TargetBody::from_form(&self.project, &self.environment, &self.cluster)
    }
}

/// Returns the actions that the user can request with this form, grouped by category and labeled with their risk. An
/// action that is already `chosen` stays, so that its error makes sense.
pub fn requestable_action_choices(is_requestable: impl Fn(Action) -> bool, chosen: &str) -> Vec<Choice> {
    actions::choices(|definition| {
        let action = definition.action;
        is_in_request_form(action) && (is_requestable(action) || action.key() == chosen)
    })
}

/// Returns all actions, grouped by category and labeled with their risk.
pub fn all_action_choices() -> Vec<Choice> {
    actions::choices(|_| true)
}

/// Returns the projects as choices whose values are slugs.
pub fn project_choices(projects: &[ProjectView]) -> Vec<Choice> {
    projects.iter().map(|project| Choice::new(project.slug.clone(), slug_label(&project.slug, &project.name))).collect()
}

/// Returns the environments as choices whose values are ids, grouped by project.
pub fn environment_choices(projects: &[ProjectView]) -> Vec<Choice> {
    let choices_for = |project: &ProjectView| {
        let slug = project.slug.clone();
        let choice = move |environment: &governance::wire::directory::EnvironmentView| {
            let name = format!("{slug} / {}", environment.name);
            let label = if environment.freeze.is_some() {
                t!(new_request.frozen_environment, environment = name)
            } else {
                name
            };
            Choice::new(environment.id.to_string(), label).group(slug.clone())
        };
        project.environments.iter().map(choice).collect::<Vec<_>>()
    };
    projects.iter().flat_map(choices_for).collect()
}

/// Returns the clusters as choices whose values are slugs.
pub fn cluster_choices(clusters: &[ClusterView]) -> Vec<Choice> {
    clusters.iter().map(|cluster| Choice::new(cluster.slug.clone(), cluster_label(cluster))).collect()
}

fn slug_label(slug: &str, name: &str) -> String {
    if slug == name { slug.to_owned() } else { format!("{slug} ({name})") }
}
