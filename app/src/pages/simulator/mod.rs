//! The simulator, which shows what would happen if someone requested an action.

mod form;
mod show;
mod wanted;

pub use show::SimulatorPage;
