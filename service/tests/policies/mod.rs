//! Policies: their creation, versions and guarded changes, and the simulations and replays that try them.

mod cached_analyses;
mod deleted_targets;
mod ended_changes;
mod locked_out;
mod new_policies;
mod pending_changes;
mod policy_changes;
mod preview;
mod replay_plans;
mod simulations;
mod versions;
