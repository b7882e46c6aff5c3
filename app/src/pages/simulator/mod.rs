//! The simulator, which shows what would happen if someone requested an action.

mod form;
mod input;
mod show;

pub use show::SimulatorPage;
