//! Components for the policy simulator's result: the verdict, then each policy with its reasons.

mod policy;
mod result;
mod tree;

pub use result::SimulationResult;
