//! Decides which events chat channels skip (docs/guides/slack.md, "Messages").

use crate::event::EventKind;
use crate::organization::action::Action;
use crate::organization::resources::Resources;
use crate::payloads::danger::Dangers;
use crate::policy::production::is_production;
use crate::request::Request;

/// Whether the event is an ordinary step of a routine release: one outside production that no policy covered, and that
/// has no danger. `compared` has the dangers since the last deployment, such as a removed volume.
pub fn is_routine_step(event: EventKind, request: &Request, compared: Dangers, resources: &Resources) -> bool {
    let is_failure = matches!(event, EventKind::RequestFailed | EventKind::ClaimRefused | EventKind::RequestExpired);
    let is_release =
        matches!(request.action, Action::ReleaseDeploy | Action::PromotionExecute) && request.admission.is_none();
    let has_environment = request.target.environment.is_some_and(|id| resources.environment(id).is_some());
    let is_outside_production = has_environment && !is_production(&request.target, resources);
    let was_free = request.enforced().next().is_none() && request.session.is_none();
    let is_harmless = request.assessment.dangers.is_empty() && compared.is_empty();
    is_release && is_outside_production && was_free && is_harmless && !is_failure
}
