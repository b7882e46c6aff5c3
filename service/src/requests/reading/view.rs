//! Builds the caller's view of a request in two steps. The data is loaded in the transaction, and the view is computed
//! afterwards, on a blocking thread if it's expensive and with no lock held.

use crate::blocking::blocking_if_many_members;
use crate::store::Tx;
use crate::store::audit::log;
use crate::store::outgoing::executions::{self, Execution};
use crate::store::outgoing::executors::{self as store, Executor};
use crate::store::requests::request_history::{self, RequestHistory};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::retention;
use crate::{Caller, Error, System, executors};
use governance::payloads::change_summary::ChangeSummary;
use governance::request::Request;
use governance::wire::executors::ExecutorRef;
use governance::wire::privacy::PayloadRemoved;
use governance::wire::requests::{RequestView, Viewer};
use governance::{Facts, StateName, Timestamp};

/// The data needed for a request's view, besides the request and the facts.
pub(crate) struct ViewContext {
    media_type: Option<String>,
    summary: Option<ChangeSummary>,
    /// The record of the payload's removal, if it was removed.
    payload_removal: Option<PayloadRemoved>,
    /// The request's execution, if it was handed to an executor.
    execution: Option<Execution>,
    /// The default, unless the request is cancelled.
    pub(in crate::requests) cancellation: log::Cancellation,
    /// The organization's executors, to predict which one will run a pending request.
    executors: Vec<Executor>,
    /// Empty while the request is open, and if no policy applied.
    pub(in crate::requests) history: RequestHistory,
    viewer: Viewer,
    base_url: String,
    pub(crate) now: Timestamp,
}

impl ViewContext {
    #[boxed]
    pub(crate) async fn load(
        tx: &Tx,
        system: &System,
        caller: &Caller,
        current: &RequestWithFacts,
    ) -> Result<Self, Error> {
        let (request, hints) = (&current.loaded.request, &current.loaded.hints);
        let id = request.id;
        let payload_can_be_removed = hints.media_type.is_none() && request.state.name().is_final();
        let cancelled = match request.state.name() {
            StateName::Cancelled => log::find_cancellation(tx, caller.organization, id).await?,
            _ => log::Cancellation::default(),
        };
        let mut histories = request_history::for_views(tx, caller.organization, std::slice::from_ref(request)).await?;
        Ok(Self {
            payload_removal: if payload_can_be_removed { retention::find_removal(tx, id).await? } else { None },
            execution: executions::find_if_hinted(tx, id, hints).await?,
            summary: hints.summary()?,
            media_type: hints.media_type.clone(),
            cancellation: cancelled,
            executors: store::list(tx, caller.organization).await?,
            history: histories.remove(&id).unwrap_or_default(),
            viewer: caller.viewer(),
            base_url: system.base_url().to_owned(),
            now: system.now(),
        })
    }

    /// Calls [`Self::build_view`], on a blocking thread if the organization is large.
    pub(crate) async fn build_view_async(self, current: RequestWithFacts) -> Result<RequestView, Error> {
        blocking_if_many_members(&current.facts.roster.clone(), move || self.build_view(&current)).await
    }

    /// Builds the caller's view. Searching for suggested approvers can be slow, so don't call this while holding a
    /// lock.
    pub(crate) fn build_view(self, current: &RequestWithFacts) -> RequestView {
        let (request, facts) = (&current.loaded.request, &current.facts);
        let Self {
            media_type,
            summary,
            payload_removal: removed,
            execution,
            cancellation: cancelled,
            executors,
            history,
            viewer,
            base_url,
            now,
        } = self;
        let view = history.apply(RequestView::new(request, media_type, facts, viewer, &base_url, now), request, facts);
        let mut view = view.with_finish(request, viewer.member, &facts.roster).with_violations(request, facts, now);
        view.payload.removed = removed;
        view.verb = request.verb(summary.as_ref());
        view.payload.summary = summary;
        if let Some(cancellation) = &mut view.cancellation {
            cancellation.comment = cancelled.reason;
        }
        match execution {
            Some(execution) => {
                let mut execution_details = executors::execution_view(&execution);
                let claim_was_refused = execution.claim.is_none()
                    && execution_details.state.is_final()
                    && view.state == StateName::Approved;
                execution_details.can_resume =
                    claim_was_refused && request.check_can_manage(viewer.member, facts).is_ok();
                view.execution = Some(execution_details);
                view.executor =
                    Some(ExecutorRef { id: execution.executor, of: execution.executor_label, host: execution.host });
            }
            None if view.state == StateName::Pending => view.executor = expected_executor(&executors, request, facts),
            None => {}
        }
        view
    }
}

/// Returns the executor that would run the request if it were approved now.
fn expected_executor(executors: &[Executor], request: &Request, facts: &Facts) -> Option<ExecutorRef> {
    let executor = store::find_for_request(executors, request, &facts.resources)?;
    Some(executor.to_ref(&facts.resources))
}
