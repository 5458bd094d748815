//! The engines against closed forms, published values and each other.

mod support;

mod ages;
mod approximations;
mod cases;
mod coverage;
mod data_loss;
mod determinism;
mod explore;
mod explore_replay;
mod failovers;
mod full_copy_shares;
mod gluster;
mod gray;
mod intervals;
mod laws;
mod load;
mod maintenance;
mod people;
mod rare;
mod reasons;
mod scaling;
mod slices;
mod solve;
mod textbook;
mod waits;
