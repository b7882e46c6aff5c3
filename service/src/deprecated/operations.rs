//! Operations that have a successor. Each module here is re-exported by the one that had them.

pub mod cluster_gates {
    use crate::cluster_gates::edit_settings;
    use crate::{Caller, Error, System};
    use governance::ids::ClusterId;
    use governance::wire::cluster_gates::ClusterGateBody;
    use governance::wire::policies::Gated;

    #[deprecated = "use `update`"]
    pub async fn change(
        system: &System,
        caller: &Caller,
        id: ClusterId,
        body: &ClusterGateBody,
        reason: &str,
    ) -> Result<Gated, Error> {
        edit_settings(system, caller, id, reason, |_, facts| Ok(body.apply_to(id, facts)?)).await
    }

    /// Also turns on the tolerances of a gate that lacks them.
    #[deprecated = "use `update`"]
    pub async fn change_with_tolerances(
        system: &System,
        caller: &Caller,
        id: ClusterId,
        body: &ClusterGateBody,
        reason: &str,
    ) -> Result<Gated, Error> {
        edit_settings(system, caller, id, reason, |_, facts| Ok(body.apply_to(id, facts)?.with_tolerances())).await
    }
}

pub mod coverage {
    use crate::coverage::{CoverageTable, TableQuery, filtered_table, production_gaps_by_kind};
    use crate::{Caller, Error, System};

    #[deprecated = "use `production_gaps_by_kind`"]
    pub async fn production_gaps(system: &System, caller: &Caller) -> Result<usize, Error> {
        Ok(production_gaps_by_kind(system, caller).await?.total())
    }

    #[deprecated = "use `filtered_table`"]
    pub async fn table(
        system: &System,
        caller: &Caller,
        action: Option<&str>,
        search: &str,
        page: usize,
    ) -> Result<CoverageTable, Error> {
        let query =
            TableQuery { action: action.map(str::to_owned), search: search.to_owned(), page, ..TableQuery::default() };
        filtered_table(system, caller, &query).await
    }
}

pub mod environments {
    use crate::Idempotency;
    use crate::directory::Consent;
    use crate::directory::environments::{create_input, update_input};
    use crate::{Caller, Error, System};
    use governance::Digest;
    use governance::ids::EnvironmentId;
    use governance::wire::directory::{EnvironmentBody, EnvironmentView};

    #[deprecated = "use `create_input`"]
    pub async fn create(
        system: &System,
        caller: &Caller,
        body: EnvironmentBody,
        key: Option<&Idempotency>,
    ) -> Result<EnvironmentView, Error> {
        Ok(create_input(system, caller, body.into(), key).await?.view)
    }

    #[deprecated = "use `update_input`"]
    pub async fn update(
        system: &System,
        caller: &Caller,
        id: EnvironmentId,
        body: EnvironmentBody,
    ) -> Result<EnvironmentView, Error> {
        Ok(update_input(system, caller, id, body.into(), Consent::Implied).await?.view)
    }

    #[deprecated = "use `update_input`"]
    pub async fn update_confirmed(
        system: &System,
        caller: &Caller,
        id: EnvironmentId,
        body: EnvironmentBody,
        confirmed: Option<Digest>,
    ) -> Result<EnvironmentView, Error> {
        Ok(update_input(system, caller, id, body.into(), Consent::required(confirmed)).await?.view)
    }
}

pub mod home {
    use crate::home::{SetupProgress, setup_status};
    use crate::{Caller, Error, System};

    #[deprecated = "use `setup_status`"]
    pub async fn setup_progress(system: &System, caller: &Caller) -> Result<Option<SetupProgress>, Error> {
        Ok(setup_status(system, caller).await?.map(|status| status.progress))
    }
}

pub mod job {
    use crate::service_accounts::job::{RequestedServiceAccount, sign_in_with_run};
    use crate::{Error, System};
    use governance::Timestamp;
    use governance::pipelines::{JobClaims, RunClaims};
    use governance::wire::service_accounts::PipelineSession;

    #[deprecated = "use `sign_in_with_run`"]
    pub async fn sign_in(
        system: &System,
        claims: &JobClaims,
        until: Timestamp,
        requested: RequestedServiceAccount<'_>,
    ) -> Result<PipelineSession, Error> {
        sign_in_with_run(system, claims, &RunClaims::default(), until, requested).await
    }
}

pub mod policies {
    use crate::policies::summarize_draft;
    use crate::{Caller, Error, System};
    use governance::policy::PolicyBody;
    use governance::preview::DraftPreview;
    use governance::wire::studio::Draft;

    #[deprecated = "use `summarize_draft`"]
    pub async fn preview(
        system: &System,
        caller: &Caller,
        body: PolicyBody,
        new_teams: Vec<String>,
    ) -> Result<DraftPreview, Error> {
        Ok(summarize_draft(system, caller, Draft::new(body, new_teams)).await?.preview)
    }

    #[deprecated = "use `summarize_draft`"]
    pub async fn preview_draft(system: &System, caller: &Caller, draft: Draft) -> Result<DraftPreview, Error> {
        Ok(summarize_draft(system, caller, draft).await?.preview)
    }
}

pub mod policy_files {
    use crate::Idempotency;
    use crate::policies::files::{ApplyOptions, apply_document, plan_document};
    use crate::{Caller, Error, System};
    use governance::policy_file::{Plan, PolicyFile};
    use governance::wire::policies::Gated;

    #[deprecated = "use `plan_document`"]
    pub async fn plan(system: &System, caller: &Caller, file: &PolicyFile) -> Result<Plan, Error> {
        plan_document(system, caller, &file.clone().into()).await
    }

    #[deprecated = "use `apply_document`"]
    pub async fn apply(
        system: &System,
        caller: &Caller,
        file: &PolicyFile,
        options: &ApplyOptions,
        key: Option<&Idempotency>,
    ) -> Result<Gated, Error> {
        apply_document(system, caller, &file.clone().into(), options, key).await
    }
}

pub mod production {
    use crate::directory::production::{ProductionTargets, include_targets};
    use crate::{Caller, Error, System};
    use governance::ids::EnvironmentId;
    use std::collections::BTreeSet;

    #[deprecated = "use `include_targets`"]
    pub async fn include(system: &System, caller: &Caller, ids: &BTreeSet<EnvironmentId>) -> Result<(), Error> {
        include_targets(system, caller, &ProductionTargets { environments: ids.clone(), ..Default::default() }).await
    }
}

pub mod requests {
    use crate::requests::{InboxCounts, KnownState, RequestPreview, preview_with_options, totals, wait_with_context};
    use crate::{Caller, Error, System};
    use governance::ids::RequestId;
    use governance::options::OptionsBody;
    use governance::wire::requests::{RequestView, TargetBody};
    use std::time::Duration;

    #[deprecated = "use `totals`"]
    pub async fn counts(system: &System, caller: &Caller) -> Result<InboxCounts, Error> {
        Ok(totals(system, caller).await?.counts)
    }

    #[deprecated = "use `preview_with_options`"]
    pub async fn preview(
        system: &System,
        caller: &Caller,
        action: &str,
        target: &TargetBody,
        reason: &str,
    ) -> Result<RequestPreview, Error> {
        preview_with_options(system, caller, action, target, reason, &OptionsBody::default()).await
    }

    #[deprecated = "use `wait_with_context`"]
    pub async fn wait(
        system: &System,
        caller: &Caller,
        id: RequestId,
        known: KnownState,
        max_wait: Duration,
        shutdown: impl Future<Output = ()>,
    ) -> Result<RequestView, Error> {
        Ok(wait_with_context(system, caller, id, known, max_wait, shutdown).await?.view)
    }
}

pub mod schedules {
    use crate::schedules::{SchedulePreview, preview_input, replay_input, save_input};
    use crate::{Caller, Error, System};
    use governance::ids::ScheduleId;
    use governance::wire::schedules::{SaveScheduleBody, SavedSchedule, ScheduleReplay};

    #[deprecated = "use `preview_input`"]
    pub async fn preview(
        system: &System,
        caller: &Caller,
        id: Option<ScheduleId>,
        body: SaveScheduleBody,
    ) -> Result<SchedulePreview, Error> {
        preview_input(system, caller, id, body.into()).await
    }

    #[deprecated = "use `replay_input`"]
    pub async fn replay(system: &System, caller: &Caller, body: &SaveScheduleBody) -> Result<ScheduleReplay, Error> {
        replay_input(system, caller, &body.clone().into()).await
    }

    #[deprecated = "use `save_input`"]
    pub async fn create(system: &System, caller: &Caller, body: &SaveScheduleBody) -> Result<SavedSchedule, Error> {
        save_input(system, caller, None, &body.clone().into()).await
    }

    #[deprecated = "use `save_input`"]
    pub async fn save(
        system: &System,
        caller: &Caller,
        id: ScheduleId,
        body: &SaveScheduleBody,
    ) -> Result<SavedSchedule, Error> {
        save_input(system, caller, Some(id), &body.clone().into()).await
    }
}

pub mod service_accounts {
    use crate::Idempotency;
    use crate::service_accounts::add_trust;
    use crate::{Caller, Error, System};
    use governance::ids::MemberId;
    use governance::pipelines::{NewPipelineBody, TrustedPipelineBody};
    use governance::wire::directory::TokenView;

    #[deprecated = "use `add_trust`"]
    pub async fn trust_pipeline(
        system: &System,
        caller: &Caller,
        id: MemberId,
        body: NewPipelineBody,
        key: Option<&Idempotency>,
    ) -> Result<TokenView, Error> {
        add_trust(system, caller, id, body.into(), key).await
    }

    #[deprecated = "use `add_trust`"]
    pub async fn trust(
        system: &System,
        caller: &Caller,
        id: MemberId,
        body: TrustedPipelineBody,
        key: Option<&Idempotency>,
    ) -> Result<TokenView, Error> {
        trust_pipeline(system, caller, id, body.into(), key).await
    }
}

pub mod simulations {
    use crate::simulations::{scenario_from_request, simulate_with_options};
    use crate::{Caller, Error, System};
    use governance::danger::Assessment;
    use governance::ids::RequestId;
    use governance::wire::simulations::{SimulationBody, SimulationView};

    #[deprecated = "use `simulate_with_options`"]
    pub async fn simulate(system: &System, caller: &Caller, body: SimulationBody) -> Result<SimulationView, Error> {
        simulate_with_options(system, caller, body.into(), None).await
    }

    #[deprecated = "use `simulate_with_options`"]
    pub async fn simulate_assessed(
        system: &System,
        caller: &Caller,
        body: SimulationBody,
        assessment: Assessment,
    ) -> Result<SimulationView, Error> {
        simulate_with_options(system, caller, body.into(), Some(assessment)).await
    }

    #[deprecated = "use `scenario_from_request`"]
    pub async fn body_from_request(system: &System, caller: &Caller, id: RequestId) -> Result<SimulationBody, Error> {
        Ok(scenario_from_request(system, caller, id).await?.into_parts().0)
    }
}

pub mod webhooks {
    use crate::Idempotency;
    use crate::webhooks::{change_with_targets, create_with_targets, list_with_targets};
    use crate::{Caller, Error, System};
    use governance::ids::WebhookId;
    use messages::webhooks::{WebhookBody, WebhookCreated, WebhookView};

    #[deprecated = "use `create_with_targets`"]
    pub async fn create(
        system: &System,
        caller: &Caller,
        body: WebhookBody,
        key: Option<&Idempotency>,
    ) -> Result<WebhookCreated, Error> {
        Ok(create_with_targets(system, caller, body.into(), key).await?.0)
    }

    #[deprecated = "use `change_with_targets`"]
    pub async fn change(
        system: &System,
        caller: &Caller,
        id: WebhookId,
        body: &WebhookBody,
    ) -> Result<WebhookView, Error> {
        Ok(change_with_targets(system, caller, id, &body.clone().into()).await?.0)
    }

    #[deprecated = "use `list_with_targets`"]
    pub async fn list(system: &System, caller: &Caller) -> Result<Vec<WebhookView>, Error> {
        Ok(list_with_targets(system, caller).await?.into_iter().map(|(view, _)| view).collect())
    }
}
