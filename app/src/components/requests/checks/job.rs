//! Says what an approval does to the request's job.

use governance::StateName;
use governance::wire::requests::JobView;
use leptos::prelude::*;
use words::view;

use super::{Check, CheckFacts, CheckState};
use crate::app_error::to_sentence;

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    Vec::from_iter(find_job(facts).and_then(|job| job_check(job, facts)))
}

/// Returns the strip's words about a job that needs no check.
pub(super) fn job_remark(facts: &CheckFacts) -> Option<AnyView> {
    let job = find_job(facts).filter(|job| job_check(job, facts).is_none())?;
    if job.automatic_rerun {
        return Some(view! { {rich!(checks.rerun_remark, job = link(job, t!(checks.the_job)))} }.into_any());
    }
    job.waiting.then(|| view! { {rich!(checks.job_waits, job = link(job, t!(checks.the_job_as_subject)))} }.into_any())
}

fn find_job(facts: &CheckFacts) -> Option<&JobView> {
    let request = &facts.request;
    if request.executor.is_some() || request.context.overtaken_by.is_some() {
        return None;
    }
    request.context.job.as_ref()
}

fn job_check(job: &JobView, facts: &CheckFacts) -> Option<Check> {
    let check = |state, title: &'static str| Check::new("job", state, title);
    let open_job = || link(job, t!(checks.open_job));
    if let Some(failure) = &job.rerun_failure {
        let title = if job.rerun_started { t!(checks.rerun_ended) } else { t!(checks.rerun_failed) };
        let remark = view! { {to_sentence(failure)} " " {open_job()} };
        return Some(check(CheckState::Warning, title).with_remark(remark));
    }
    if let Some(delay) = &job.rerun_delay {
        let remark = view! { {to_sentence(delay)} " " {open_job()} };
        return Some(check(CheckState::Waiting, t!(checks.rerun_waits)).with_remark(remark));
    }
    if job.rerun_started {
        return Some(check(CheckState::Waiting, t!(checks.rerun_started)).with_remark(open_job()));
    }
    // If the request can run, its result says that the job is missing.
    let can_run = facts.request.state == StateName::Approved && facts.request.blocked_by.is_empty();
    if job.automatic_rerun || job.waiting || can_run {
        return None;
    }
    let remark = view! { {rich!(checks.job_ended_remark, job = link(job, t!(checks.the_job)))} };
    Some(check(CheckState::Warning, t!(checks.job_ended)).with_remark(remark))
}

fn link(job: &JobView, label: &'static str) -> AnyView {
    match job.url.clone() {
        Some(url) => view! { <a class="link" href=url rel="noreferrer">{label}</a> }.into_any(),
        None => label.into_any(),
    }
}
