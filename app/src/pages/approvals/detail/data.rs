//! Loads the data of the request page, and renders its payloads off the async executor.

use governance::ids::{MemberId, RequestId};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::payload::Payload;
use governance::request::Access;
use governance::wire::cluster_gates::PassedChanges;
use governance::{Action, Permission};
use reader::has_secrets;
use service::notifications;
use service::requests::{self, RequestOverview};

use super::super::sidebar::InboxSidebar;
use crate::components::payload::{RenderCache, RenderedPayload, RenderedResubmissionDiff, ViewerOptions};
use crate::components::requests::policy_changes::CHANGES_PART;
use crate::moment::Moment;
use crate::onboarding::open_invitations;
use crate::session::{AvailableFactors, caller, step_up_factors, system, viewer};
use crate::{AppError, page};

pub(super) struct RequestPageData {
    pub overview: RequestOverview,
    pub me: MemberId,
    pub can_open_requests: bool,
    pub can_manage_requests: bool,
    pub can_invite: bool,
    /// The number of open invitations, if the request lacks approvers.
    pub invited: usize,
    pub moment: Moment,
    pub payload: Option<RenderedPayload>,
    pub viewer_options: ViewerOptions,
    /// The one-based part of the changes to policies.
    pub changes_part: usize,
    /// The differences from the earlier request that this one follows, if any.
    pub changes_since_earlier: Option<RenderedResubmissionDiff>,
    pub sidebar: InboxSidebar,
    /// The factors with which the user can confirm an approval, if step-up authentication is required.
    pub step_up: Option<AvailableFactors>,
    pub passed: PassedChanges,
    /// The access that the request asks for, if it comes with tokens.
    pub role: Option<Access>,
}

pub(super) async fn load_request(id: RequestId) -> Result<RequestPageData, AppError> {
    let system = system()?;
    let sidebar = InboxSidebar::load(&system, &caller().await?).await?;
    if page::is_user_visit() {
        notifications::mark_request_read(&system, &caller().await?, id).await?;
    }
    let viewer = viewer().await?;
    let mut overview = requests::overview(&system, &viewer.caller, id).await?;
    let request = &overview.detail.request;
    let step_up = step_up_factors(request.require_step_up && request.can_approve.eligible).await?;
    let mut passed = PassedChanges::default();
    // The manifests of a pipeline can cover a Helm release.
    let has_manifests =
        request.payload.summary.as_ref().is_some_and(|summary| summary.format == PayloadFormat::Kubernetes);
    if (request.admission.is_some() || has_manifests) && request.claim.is_some() {
        passed = service::cluster_gates::passed(&system, &viewer.caller, id).await?;
    }
    let role = overview
        .detail
        .payload
        .as_ref()
        .and_then(|payload| Access::from_payload(payload)?.ok())
        .filter(Access::is_role);
    let lacks_approvers = request.policies.iter().any(|policy| !policy.infeasible.is_empty());
    let invited = if lacks_approvers { open_invitations(&viewer).await?.len() } else { 0 };

    let read = |prefix| {
        let options = ViewerOptions::from_query(&format!("/approvals/{id}"), prefix, page::query);
        options.with_extra_params(sidebar.params()).allowing_secrets(overview.can_reveal_secrets)
    };
    let (own, since) = (read(""), read("since-"));
    let (own, since) = (own.clone().preserving_options_of(&since), since.preserving_options_of(&own));
    let viewer_options = own.clone();
    let changes_part = page::query(CHANGES_PART).and_then(|part| part.parse().ok()).unwrap_or(1);
    let memory = std::mem::take(&mut overview.memory);
    let cache = RenderCache { cache: memory.is_large().then(|| system.payload_cache.clone()), request: id };
    let work = move || {
        let rendered = render_payloads(&mut overview, own, since, &cache);
        (overview, rendered)
    };
    let (overview, (payload, changes_since_earlier)) = memory.run(work).await?;
    Ok(RequestPageData {
        overview,
        me: viewer.caller.member,
        can_open_requests: viewer.can(Permission::RequestsOpen),
        can_manage_requests: viewer.can(Permission::RequestsManage),
        can_invite: viewer.can(Permission::MembersManage),
        invited,
        moment: Moment::load().await?,
        payload,
        viewer_options,
        changes_part,
        changes_since_earlier,
        sidebar,
        step_up,
        passed,
        role,
    })
}

/// Renders the payload and its difference from a resubmitted one, and frees the payloads that the page doesn't need.
fn render_payloads(
    overview: &mut RequestOverview,
    options: ViewerOptions,
    since_options: ViewerOptions,
    cache: &RenderCache,
) -> (Option<RenderedPayload>, Option<RenderedResubmissionDiff>) {
    let detail = &mut overview.detail;
    let hides_earlier_secrets = !overview.can_reveal_earlier_secrets
        && detail.earlier.as_ref().and_then(|earlier| earlier.payload.as_ref()).is_some_and(has_secrets);
    if hides_earlier_secrets {
        // The comparison reads both payloads as the newer one's type, which anyone can choose to hide nothing.
        let own = detail.payload.clone();
        let has_same_type =
            |earlier: Option<Payload>| own.zip(earlier).and_then(|(own, earlier)| own.after(earlier)).is_some();
        detail.earlier.take_if(|earlier| overview.is_earlier_restricted || !has_same_type(earlier.payload.clone()));
    }
    let since =
        RenderedResubmissionDiff::from_detail(detail, since_options.allowing_secrets(!hides_earlier_secrets), cache);

    let compared = overview.base_payload.take().and_then(|base| detail.payload.clone()?.after(base));
    let base = compared.as_ref().and(overview.context.comparison.as_ref()).map(|comparison| &comparison.base);
    let options = options.allowing_secrets(base.is_none() || overview.can_reveal_base_secrets);
    let options = options.with_base(base.map(|base| base.number));
    let render = |payload| cache.payload(payload, base.map(|base| base.id), options);
    let payload = compared.as_ref().or(detail.payload.as_ref()).map(render);
    if cache.cache.is_some() && detail.request.action != Action::BreakGlassInitiate {
        (detail.payload, detail.earlier) = (None, None);
    }
    (payload, since)
}
