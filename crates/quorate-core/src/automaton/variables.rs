//! Variables that register themselves, so that each is written once, where it is declared.

use super::{Counter, Counters, Registry, SetId, Sets, Timer, TimerClass, Timers};

/// A state variable or timer that registers itself according to its type.
pub trait Variable {
    /// Registers `what` of an instance.
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self;
}

/// `instance.what`, or the instance alone where there is nothing to add.
#[inline(never)]
pub fn full_name(instance: &str, what: &str) -> String {
    match what {
        "" => instance.to_owned(),
        _ => format!("{instance}.{what}"),
    }
}

impl Variable for SetId {
    #[inline(never)]
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        registry.private_set(&full_name(instance, what))
    }
}

impl Variable for Sets {
    #[inline(never)]
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        registry.private_sets(&full_name(instance, what))
    }
}

impl Variable for Counter {
    fn register<const W: usize>(_: &str, _: &str, registry: &mut Registry<W>) -> Self {
        registry.counter()
    }
}

impl Variable for Counters {
    fn register<const W: usize>(_: &str, _: &str, registry: &mut Registry<W>) -> Self {
        registry.counters(registry.nodes())
    }
}

impl Variable for Timer {
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        registry.timer(instance, what, TimerClass::Reaction)
    }
}

impl Variable for Timers {
    #[inline(never)]
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        registry.timers_per_node(&full_name(instance, what), TimerClass::Reaction)
    }
}

/// Declares the variables of an automaton, and how to register them:
///
/// ```
/// # use quorate_core as quorate;
/// quorate::variables! {
///     /// What the servers know.
///     struct Variables {
///         /// Those that run, as seen last.
///         live: SetId,
///         /// For each of them: whom it hears.
///         heard: Sets,
///         /// Its next message is due. Its name is what `quorate check --signals` shows.
///         beat: Timers = "heartbeat",
///     }
/// }
/// use quorate::automaton::{Registry, SetId, Sets, Timers};
///
/// let mut registry = Registry::<1>::new(vec!["a".into(), "b".into()]);
/// let own = Variables::register("raft", &mut registry);
/// assert_eq!(registry.timer_info(own.beat.nth(1)).name, "b.raft.heartbeat");
/// # let _ = (own.live, own.heard);
/// ```
///
/// A [`SetId`] and [`Sets`] (one for each node) are private node sets, [`Counter`] and
/// [`Counters`] numbers, [`Timer`] and [`Timers`] reactions of the software. Fields that the caller
/// passes to `register` follow the name of the struct: `struct View(node: Node) { ... }`.
#[macro_export]
macro_rules! variables {
    (
        $(#[$about:meta])*
        $vis:vis struct $name:ident $(($($given:ident: $kind:ty),+))? {
            $($(#[$doc:meta])* $field_vis:vis $field:ident: $type:ty $(= $what:literal)?),* $(,)?
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy)]
        $vis struct $name {
            $($($given: $kind,)+)?
            $($(#[$doc])* $field_vis $field: $type,)*
        }

        impl $name {
            fn register<const WIDTH: usize>(
                instance: &str,
                $($($given: $kind,)+)?
                registry: &mut $crate::automaton::Registry<WIDTH>,
            ) -> Self {
                use $crate::automaton::variables::Variable;
                $name {
                    $($($given,)+)?
                    $($field: Variable::register(
                        instance,
                        $crate::variables!(@name $field $($what)?),
                        registry,
                    ),)*
                }
            }
        }
    };
    (@name $field:ident) => { stringify!($field) };
    (@name $field:ident $what:literal) => { $what };
}

/// Declares the signals of an automaton: node sets that scenarios may name. The doc comment of each
/// field is its description for users.
///
/// ```
/// # use quorate_core as quorate;
/// quorate::signals! {
///     struct Signals {
///         /// believe that they lead
///         leader,
///         /// lead a majority
///         committing,
///     }
/// }
/// use quorate::automaton::Registry;
///
/// let mut registry = Registry::<1>::new(vec!["a".into(), "b".into()]);
/// let members = registry.all_nodes();
/// let signals = Signals::register("raft", members, &mut registry);
/// assert_eq!(registry.signal_named("raft.committing"), Some(signals.committing));
/// assert_eq!(Signals::MEANINGS[0], ("leader", " believe that they lead"));
/// ```
///
/// All members can be in each of them; [`Registry::set_domain`] narrows one to some nodes.
#[macro_export]
macro_rules! signals {
    (
        $(#[$about:meta])*
        $vis:vis struct $name:ident {
            $($(#[doc = $description:literal])+ $field_vis:vis $field:ident $(= $what:literal)?),* $(,)?
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy)]
        $vis struct $name {
            $($(#[doc = $description])+ $field_vis $field: $crate::automaton::SetId,)*
        }

        impl $name {
            /// The name and description of each signal.
            pub const MEANINGS: &[(&str, &str)] = &[
                $(($crate::variables!(@name $field $($what)?), concat!($($description),+)),)*
            ];

            fn register<const WIDTH: usize>(
                instance: &str,
                members: $crate::automaton::NodeSet<WIDTH>,
                registry: &mut $crate::automaton::Registry<WIDTH>,
            ) -> Self {
                use $crate::automaton::variables::full_name;
                $name {
                    $($field: {
                        let what = $crate::variables!(@name $field $($what)?);
                        registry.signal(&full_name(instance, what), members)
                    },)*
                }
            }
        }
    };
}
