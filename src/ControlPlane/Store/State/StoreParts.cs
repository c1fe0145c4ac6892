using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>The parts of a member that the server builds on.</summary>
internal sealed record StoreParts(IConsensus Consensus, StoreStateMachine State, WatchHub Watches, MetricRegistry Metrics);
