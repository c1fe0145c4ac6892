namespace MiniKube.Store.Tests;

/// <summary>These tests elect leaders in real time. They run one at a time, so that other tests do not delay their heartbeats.</summary>
[CollectionDefinition(nameof(Elections), DisableParallelization = true)]
public sealed class Elections;
