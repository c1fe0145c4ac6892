using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>The objects of a mystery. They are in its namespace, unless another one is given.</summary>
internal sealed partial class Scene
{
    /// <summary>The metadata of an object outside a namespace. Its label makes <see cref="OwnedObjects"/> delete it.</summary>
    public static ObjectMeta Owned(string name) =>
        new() { Name = name, Labels = new Dictionary<string, string> { [OwnedObjects.Label] = "true" } };

    /// <summary>Creates the namespace, and a class that keeps the mystery's pods from preempting those of the user.</summary>
    public async Task PrepareAsync()
    {
        await CreateAsync(new PriorityClass { Metadata = Owned(cast.Namespace), Value = 0, PreemptionPolicy = "Never" });
        await CreateNamespaceAsync(cast.Namespace);
    }

    public async Task CreateNamespaceAsync(string name)
    {
        await CreateAsync(new Namespace { Metadata = Owned(name) });
        await UntilAsync(async () => await FindAsync<ServiceAccount>("default", name) is not null);
    }

    /// <summary>Fails if the object exists, so that nothing of the user's is overwritten.</summary>
    public Task<T> CreateAsync<T>(T created)
        where T : class, IKubeObject => client.Resource<T>().CreateAsync(created, cancellationToken);

    /// <param name="yaml">The object without its kind and metadata.</param>
    public Task<T> CreateAsync<T>(string name, string yaml)
        where T : class, IKubeObject =>
        CreateAsync(Workloads.Parse<T>($"metadata: {{name: {name}, namespace: {cast.Namespace}}}\n{yaml}"));

    public Task<T?> FindAsync<T>(string name, string? ns = null)
        where T : class, IKubeObject => client.Resource<T>().FindAsync(ns ?? cast.Namespace, name, cancellationToken);

    public async Task<IReadOnlyList<T>> ListAsync<T>(string? ns = null)
        where T : class, IKubeObject => (await client.Resource<T>().ListAsync(ns ?? cast.Namespace, null, cancellationToken)).Items;

    /// <summary>The pods of the application that have not ended and are not being deleted.</summary>
    public async Task<IReadOnlyList<Pod>> PodsAsync() =>
        [.. (await ListAsync<Pod>()).Where(p => p.IsActive && p.Labels.GetValueOrDefault("app") == cast.App)];

    public Task<Node?> NodeAsync() => client.Resource<Node>().FindAsync(null, cast.Node, cancellationToken);

    /// <summary>Changes an object if it exists, without overwriting concurrent changes.</summary>
    public Task ChangeAsync<T>(string? ns, string name, Func<T, T> change)
        where T : class, IKubeObject => Polling.RequireAsync(async () =>
        {
            if (await client.Resource<T>().FindAsync(ns, name, cancellationToken) is { } found)
                await client.Resource<T>().UpdateAsync(change(found), cancellationToken);
            return null;
        }, time, cancellationToken);

    public Task DeployAsync(Deployment app, string? ns = null) =>
        CreateAsync(app.WithPod(p => p with { PriorityClassName = cast.Namespace }) with
        {
            Metadata = app.Metadata! with { Namespace = ns ?? cast.Namespace },
        });

    public Task ExposeAsync(string name, string? selected = null, int targetPort = 8080) => CreateAsync<Service>(name, $$"""
        spec:
          selector: {app: {{selected ?? name}}}
          ports: [{port: 80, targetPort: {{targetPort}}}]
        """);

    /// <summary>Deploys applications with their Services, and waits until these respond.</summary>
    public async Task ServeAsync(params Deployment[] apps)
    {
        foreach (var app in apps) await Task.WhenAll(DeployAsync(app), ExposeAsync(app.Name));
        foreach (var app in apps) await UntilAsync(async () => await CheckServiceAsync(app) is null);
    }

    public Task UntilRolledOutAsync(Deployment app, string? ns = null) => UntilAsync(async () => await CheckAsync(app, ns) is null);

    public Task UntilEventAsync(string text) => UntilAsync(() => HasEventAsync(text));

    public async Task<bool> HasEventAsync(string text) =>
        (await ListAsync<Event>()).Any(e => e.Message?.Contains(text, StringComparison.Ordinal) == true);

    /// <summary>Checks that an application is still the planned one, and that all its pods are available.</summary>
    /// <param name="guard">A further comparison, which returns one of <see cref="Reasons"/> or null.</param>
    public async Task<string?> CheckAsync(Deployment planned, string? ns = null, Func<Deployment, string?>? guard = null)
    {
        var found = await FindAsync<Deployment>(planned.Name, ns);
        return Workloads.Compare(planned, found) ?? guard?.Invoke(found!)
            ?? Reasons.Unless(RolloutStatus.Of(found!).IsDone, Reasons.Symptom);
    }

    /// <summary>Also checks that its Service leads to its pods, and will find their replacements.</summary>
    public async Task<string?> CheckServiceAsync(Deployment planned)
    {
        if (await CheckAsync(planned) is { } reason) return reason;
        if (await FindAsync<Service>(planned.Name) is not { Spec: { } service }) return Reasons.Removed;
        if (service.ClusterIP is null or "" or "None") return Reasons.Removed;
        var response = await DrillWorkload.GetAsync(new UriBuilder("http", service.ClusterIP).Uri, cancellationToken);
        var labels = (await FindAsync<Deployment>(planned.Name))?.Spec?.Template?.Metadata?.Labels;
        return Reasons.Unless(response?.Contains($"from {planned.Name}-", StringComparison.Ordinal) == true, Reasons.Symptom)
            ?? Reasons.Unless(service.Selector is { Count: > 0 } selector && labels is not null && Selector.Matches(selector, labels),
                Reasons.Cause);
    }

    /// <summary>Checks that the API accepts a change.</summary>
    public async Task<string?> CheckWriteAsync()
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { ["mk.dev/checked"] = $"{time.GetUtcNow():O}" } },
        };
        try
        {
            await client.Resource<Namespace>().PatchAsync(null, cast.Namespace, PatchKind.Merge, patch, null, cancellationToken);
            return null;
        }
        catch (Exception e) when (Polling.IsApiFailure(e))
        {
            return e is StatusException { IsNotFound: true } ? Reasons.Removed : Reasons.Symptom;
        }
    }
}
