using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>Carries out the <see cref="AddonPlan"/> of each add-on, and waits for their pods.</summary>
/// <param name="volumes">The folder on each node that persistent volumes are created in.</param>
public sealed class AddonInstaller(KubeClient client, ProgramImage image, string volumes, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly HashSet<string> _notOurs = [];

    /// <summary>The address of the DNS server's Service.</summary>
    public string ClusterDns { get; init; } = ClusterNetwork.ClusterDns;

    /// <summary>Whether Services of type LoadBalancer get addresses. Otherwise the gateway uses ports of the nodes.</summary>
    public bool HasLoadBalancers { get; init; } = true;

    /// <summary>How long each method keeps trying.</summary>
    public TimeSpan TimeLimit { get; init; } = LocalCluster.DefaultTimeout;

    /// <summary>Changes the objects for a kind of cluster.</summary>
    internal Func<IEnumerable<JsonObject>, IEnumerable<JsonObject>> Adapt { get; init; } = objects => objects;

    /// <summary>The manifests, in the order in which they are applied.</summary>
    internal IEnumerable<string> Names { get; init; } = AddonManifest.Names;

    /// <inheritdoc cref="ClusterSpec.Disabled"/>
    internal IReadOnlyList<string> Disabled { get; init; } = [];

    /// <inheritdoc cref="ClusterSpec.MultiTenant"/>
    internal bool MultiTenant { get; init; }

    /// <summary>The networks from which our load balancers have got their addresses.</summary>
    internal IReadOnlyList<string> LoadBalancerPool { get; init; } = [];

    /// <summary>Receives the name of an add-on, and a notice about it.</summary>
    internal Action<string, string> Notify { get; init; } = (_, _) => { };

    /// <summary>The add-ons that are disabled, or that <see cref="ApplyAsync"/> has left to the user.</summary>
    internal IEnumerable<string> NotOurs => _notOurs.Union(Disabled);

    private ILookup<string, JsonObject> Manifests => field ??= Names
        .SelectMany(name => Adapt(AddonManifest.Read(name, image, volumes, ClusterDns, HasLoadBalancers, MultiTenant)),
            (name, item) => (name, item))
        .ToLookup(m => m.name, m => m.item);

    private IEnumerable<JsonObject> OwnManifests => Names.Except(NotOurs).SelectMany(name => Manifests[name]);

    /// <summary>Applies server-side, so that an unchanged manifest changes nothing. Fields that other managers have changed are reset,
    /// unless the user has replaced the add-on. Disabled add-ons are removed.</summary>
    /// <returns>What has prevented that until the time limit; empty if all objects are applied.</returns>
    /// <exception cref="ClusterException">The server refused an object.</exception>
    public Task<IReadOnlyList<string>> ApplyAsync(CancellationToken cancellationToken) => RepeatAsync(async () =>
    {
        var resources = await new ApiDiscovery(client).ReadAsync(cancellationToken).ConfigureAwait(false);
        var rivals = await ReadRivalsAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in Names)
        {
            var objects = await ReadAsync(Manifests[name], resources, cancellationToken).ConfigureAwait(false);
            await CarryOutAsync(name, AddonPlan.Of(objects, rivals, Disabled.Contains(name)), cancellationToken).ConfigureAwait(false);
            foreach (var cleaned in objects.Select(o => o.WithoutLeftovers()).OfType<Deployment>())
                await client.Resource<Deployment>().UpdateAsync(cleaned, cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        if (Disabled.Contains(OptionalParts.LoadBalancer))
            await StaleAddresses.ClearServicesAsync(client, LoadBalancerPool, cancellationToken).ConfigureAwait(false);
        return [];
    }, cancellationToken);

    /// <summary>Applies only the admission policies and their bindings, which need no image.</summary>
    public Task<IReadOnlyList<string>> ApplyPoliciesAsync(CancellationToken cancellationToken) => RepeatAsync(async () =>
    {
        var resources = await new ApiDiscovery(client).ReadAsync(cancellationToken).ConfigureAwait(false);
        var policies = OwnManifests.Where(m => (string?)m["apiVersion"] == "admissionregistration.k8s.io/v1");
        var objects = await ReadAsync(policies, resources, cancellationToken).ConfigureAwait(false);
        await WriteAsync("policies", objects, cancellationToken).ConfigureAwait(false);
        return [];
    }, cancellationToken);

    /// <summary>Waits until all pods have the image and are available.</summary>
    /// <returns>What is missing after the time limit, in kubectl's words; empty if nothing is.</returns>
    public Task<IReadOnlyList<string>> WaitAsync(CancellationToken cancellationToken) =>
        RepeatAsync(() => MissingAsync(cancellationToken), cancellationToken);

    /// <summary>Completes <see cref="NotOurs"/> without changing anything, for a machine that does not apply the manifests.</summary>
    internal Task FindReplacedAsync(CancellationToken cancellationToken) => RepeatAsync(async () =>
    {
        var resources = await new ApiDiscovery(client).ReadAsync(cancellationToken).ConfigureAwait(false);
        var rivals = await ReadRivalsAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in Addon.All.Select(a => a.Name))
        {
            var objects = await ReadAsync(Manifests[name], resources, cancellationToken).ConfigureAwait(false);
            if (!AddonPlan.Of(objects, rivals, isDisabled: false).IsOurs) _notOurs.Add(name);
        }

        return [];
    }, cancellationToken);

    private async Task<IReadOnlyList<string>> RepeatAsync(Func<Task<IReadOnlyList<string>>> attempt, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            IReadOnlyList<string> missing;
            try
            {
                missing = await attempt().ConfigureAwait(false);
            }
            catch (Exception e) when (e is HttpRequestException or IOException || IsTemporary(e))
            {
                missing = [$"The API server cannot respond yet: {e.Message}"];
            }

            if (missing.Count == 0 || time.GetElapsedTime(began) > TimeLimit) return missing;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The store may have no leader for a moment, and an object may change after it was read.</summary>
    private static bool IsTemporary(Exception error) => error is StatusException { Code: 409 or 429 or >= 500 };

    private async Task<AddonRivals> ReadRivalsAsync(CancellationToken cancellationToken)
    {
        return new(await ListAsync<Deployment>().ConfigureAwait(false), await ListAsync<DaemonSet>().ConfigureAwait(false),
            await ListAsync<Service>().ConfigureAwait(false), await ListAsync<StorageClass>(null).ConfigureAwait(false));

        async Task<IReadOnlyList<T>> ListAsync<T>(string? ns = AddonObject.Namespace)
            where T : class, IKubeObject => (await client.Resource<T>().ListAsync(ns, null, cancellationToken).ConfigureAwait(false)).Items;
    }

    private async Task<List<AddonObject>> ReadAsync(IEnumerable<JsonObject> manifests, DiscoveredResources resources,
        CancellationToken cancellationToken)
    {
        List<AddonObject> objects = [];
        foreach (var manifest in manifests)
        {
            var kind = (string)manifest["kind"]!;
            var resource = resources.ForKind((string)manifest["apiVersion"]!, kind);
            // The add-ons work without these, which the original API server lacks before 1.36.
            if (resource is null && kind.StartsWith("MutatingAdmissionPolicy", StringComparison.Ordinal)) continue;
            var path = resource?.Path((string?)manifest["metadata"]!["namespace"], (string)manifest["metadata"]!["name"]!)
                ?? throw new ClusterException($"the server does not serve {kind}, which an add-on needs");
            var live = await SendAsync(HttpMethod.Get, path, cancellationToken).ConfigureAwait(false);
            objects.Add(new AddonObject(manifest, path, live));
        }

        return objects;
    }

    private async Task CarryOutAsync(string addon, AddonPlan plan, CancellationToken cancellationToken)
    {
        if (!plan.IsOurs) _notOurs.Add(addon);
        if (plan.Notice is { } notice) Notify(addon, notice);
        await WriteAsync(addon, plan.Apply, cancellationToken).ConfigureAwait(false);
        foreach (var item in plan.Delete) await SendAsync(HttpMethod.Delete, item.Path, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null if there is no such object.</returns>
    private async Task<JsonObject?> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var response = await client.Raw.SendAsync(method, path, null, null, "application/json", cancellationToken).ConfigureAwait(false);
        return response.Status == HttpStatusCode.NotFound ? null : JsonNode.Parse(response.EnsureSuccess().Body)!.AsObject();
    }

    /// <summary>Writes objects together, so that the store syncs them together. Workloads come afterwards, because their pods need the
    /// other objects. So does the Secret of a token, which would be deleted without its ServiceAccount.</summary>
    private async Task WriteAsync(string addon, IReadOnlyList<AddonObject> items, CancellationToken cancellationToken)
    {
        foreach (var stage in items.GroupBy(item => item.IsWorkload || item.Kind == "Secret").OrderBy(stage => stage.Key))
            await Task.WhenAll(stage.Select(item => WriteAsync(addon, item, cancellationToken))).ConfigureAwait(false);
    }

    private async Task WriteAsync(string addon, AddonObject item, CancellationToken cancellationToken)
    {
        var body = Encoding.UTF8.GetBytes(item.Manifest.ToJsonString());
        var response = await client.Raw.SendAsync(HttpMethod.Patch, $"{item.Path}?fieldManager={AddonObject.FieldManager}&force=true",
            body, PatchMediaTypes.ApplyYaml, null, cancellationToken).ConfigureAwait(false);
        try
        {
            response.EnsureSuccess();
        }
        catch (StatusException e) when (e.Code == 422 && (item.Live is not null || item.Kind == "Service"))
        {
            // The user's fields do not fit ours, or a Service in another namespace has the address.
            lock (_notOurs) _notOurs.Add(addon);
            Notify(addon, $"{item.Kind} {item.Name} is left alone, because it conflicts with your changes: {e.Message}");
        }
        catch (StatusException e) when (!IsTemporary(e))
        {
            throw new ClusterException($"cannot install {item.Kind} {item.Name}: {e.Message}");
        }
    }

    private async Task<IReadOnlyList<string>> MissingAsync(CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach (var manifest in OwnManifests)
        {
            var status = (string?)manifest["kind"] switch
            {
                "Deployment" => RolloutStatus.Of(await GetAsync<Deployment>(manifest, cancellationToken).ConfigureAwait(false)),
                "DaemonSet" => RolloutStatus.Of(await GetAsync<DaemonSet>(manifest, cancellationToken).ConfigureAwait(false)),
                _ => null,
            };
            if (status is { IsDone: false }) missing.Add(status.Text);
        }

        return missing;
    }

    private Task<T> GetAsync<T>(JsonObject manifest, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        client.Resource<T>()
            .GetAsync((string?)manifest["metadata"]!["namespace"], (string)manifest["metadata"]!["name"]!, cancellationToken);
}
