using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>What a program that runs the server in its own process can add to it. No flag reaches this, so <c>mk-apiserver</c> never has
/// any of it.</summary>
public sealed record Embedding
{
    /// <summary>Gets the stages of <see cref="RequestStages"/>, and returns those to use. Called once, before the server listens.</summary>
    public Func<IReadOnlyList<Stage>, ServerParts, IReadOnlyList<Stage>>? Stages { get; init; }

    /// <summary>Returns the network through which the server reaches pods and Services. Called once.</summary>
    public Func<StorageParts, IPodNetwork>? Network { get; init; }

    /// <summary>Called before the server first reads the store.</summary>
    public Func<StorageParts, CancellationToken, Task>? Starting { get; init; }

    /// <summary>Called when the server listens and its standard objects exist.</summary>
    public Action? Started { get; init; }

    /// <summary>The server is not healthy or ready until this completes.</summary>
    public Task? Ready { get; init; }

    /// <summary>Lets several servers share the schemas of custom resources.</summary>
    internal SchemaSource? Schemas { get; init; }

    /// <summary>Returns the admission to use instead of the plugins of <see cref="AdmissionServices"/>. Called once.</summary>
    internal Func<ServerParts, IAdmissionGate>? Admission { get; init; }

    internal void AddChecks(HealthChecks health)
    {
        if (Ready is { } ready)
            health.Add("embedded-components", HealthEndpoints.Healthz | HealthEndpoints.Readyz,
                () => ready.IsCompletedSuccessfully ? null : "not ready yet");
    }

    internal async Task ReportStartAsync(Task hooks, CancellationToken cancellationToken)
    {
        await hooks.WaitAsync(cancellationToken);
        Started?.Invoke();
    }
}

/// <summary>The parts of a running server. They are disposed when it stops.</summary>
/// <param name="Services">Those of <see cref="ServerServices"/>.</param>
public sealed record ServerParts(StorageParts Storage, IServiceProvider Services);
