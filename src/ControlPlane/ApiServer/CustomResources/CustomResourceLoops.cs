using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Composes what the server does for CustomResourceDefinitions besides storing them.</summary>
public sealed class CustomResourceLoops
{
    private readonly DefinitionFeed _feed;
    private readonly DefinitionServing _serving;
    private readonly DefinitionAcceptance _acceptance;
    private readonly DefinitionCleanup _cleanup;
    private readonly TimeProvider _time;

    public CustomResourceLoops(ServedResources served, CacheSet caches, IObjectReader reader, IObjectWriter writer,
        WebhookClients clients, TimeProvider time, ILogger log)
    {
        _time = time;
        _feed = new DefinitionFeed(caches, time, log);
        _serving = new DefinitionServing(served, clients, log);
        _acceptance = new DefinitionAcceptance(writer, time);
        _cleanup = new DefinitionCleanup(_serving, reader, writer, time);
        served.CatchUpAsync = CatchUpAsync;
    }

    internal void UseSchemas(SchemaSource? source) => _serving.Schemas = source;

    public bool IsStarted => _serving.IsStarted;

    public void AddChecks(HealthChecks health) => health.Add("crd-informer-synced", HealthEndpoints.Readyz,
        () => _serving.IsStarted ? null : "the custom resource definitions have not been read yet");

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup(_time)
        .Add("serving custom resources", stop => _feed.RunAsync(ServeAsync, stop))
        .Add("names of custom resources", stop => _feed.RunAsync(_acceptance.RunAsync, stop))
        .Add("cleanup of custom resources", stop => _feed.RunAsync(_cleanup.RunAsync, stop))
        .RunAsync(cancellationToken);

    /// <exception cref="StatusException">503: the definitions have never been read.</exception>
    private async ValueTask CatchUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            _serving.Apply(await _feed.ReadAsync(cancellationToken));
        }
        catch (StatusException) when (_serving.IsStarted)
        {
            // The store does not answer, so what was read before counts.
        }
    }

    private ValueTask<bool> ServeAsync(ObjectSnapshot definitions, CancellationToken cancellationToken)
    {
        _serving.Apply(definitions);
        return ValueTask.FromResult(true);
    }
}
