using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

/// <summary>Manifests that are read once, and used in all clusters of a search.</summary>
public sealed partial class TestCluster
{
    private static readonly TimeSpan MaxWaitForPods = TimeSpan.FromSeconds(30);

    /// <summary>Returns the objects in the order in which <see cref="ApplyAsync"/> would apply them.</summary>
    internal async Task<IReadOnlyList<Manifest>> SortAsync(IEnumerable<Manifest> manifests, CancellationToken cancellationToken)
    {
        var files = new ManifestRequest([.. manifests.Select(item => new ManifestText(item.Source, item.Text))]);
        var sorted = await Api.PostAsync<ItemList<ManifestObject>>("/testing/manifests", files, cancellationToken).ConfigureAwait(false);
        return [.. sorted.Items.Select(item => Manifest.Of(FileOf(item.Source), item.Object))];

        // The host appends the number of the document, which is always 1 here.
        static string FileOf(string source) => source[..source.LastIndexOf(',')];
    }

    /// <summary>Installs all but <see cref="InstallPlan.Deferred"/>. Copies of this cluster repeat it.</summary>
    /// <returns>The objects that were left out because nothing defines their group, such as a ServiceMonitor.</returns>
    internal async Task<IReadOnlyList<Manifest>> InstallAsync(InstallPlan plan, string? namespaceName, CancellationToken cancellationToken)
    {
        var (unknown, installed) = (new List<Manifest>(), new List<Selection>());
        foreach (var manifest in plan.First)
        {
            if (await InstallAsync(manifest, namespaceName, cancellationToken).ConfigureAwait(false) is { } target) installed.Add(target);
            else unknown.Add(manifest);
        }

        if (plan.Webhooks.Count == 0) return unknown;
        foreach (var workload in installed.Where(target => target.Type.Group == "apps" && target.Kind != "ControllerRevision"))
        {
            if (await WaitForPodsAsync(workload, cancellationToken).ConfigureAwait(false))
                _steps.Enqueue((copy, token) => copy.WaitForPodsAsync(workload, token));
        }

        foreach (var manifest in plan.Webhooks) await InstallAsync(manifest, namespaceName, cancellationToken).ConfigureAwait(false);
        return unknown;
    }

    /// <summary>Deletes the objects, the last one first, and returns when they are gone.</summary>
    internal async Task DeleteAllAsync(IEnumerable<Manifest> manifests, CancellationToken cancellationToken)
    {
        List<Wait> waits = [];
        foreach (var manifest in manifests.Reverse())
        {
            try
            {
                var target = await Selection.OfManifestAsync(Api, Json.Parse(manifest.Text), null, cancellationToken).ConfigureAwait(false);
                var options = new JsonObject { ["propagationPolicy"] = "Background" };
                var deleted = await WriteAsync(HttpMethod.Delete, target.ObjectPath, options, "application/json", cancellationToken)
                    .ConfigureAwait(false);
                // The operator may make another object of the same name.
                var uid = (deleted.At("metadata", "uid") ?? deleted.At("details", "uid"))?.ToString();
                waits.Add(new Wait(target, "to be deleted", found => found.All(item => item.Text("metadata", "uid") != uid)));
            }
            catch (TestClusterException e) when (e.StatusCode is not null)
            {
                throw manifest.Refused(e);
            }
        }

        foreach (var wait in waits) await WaitAsync(wait, null, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null if nothing defines the object's group.</returns>
    private async Task<Selection?> InstallAsync(Manifest manifest, string? namespaceName, CancellationToken cancellationToken)
    {
        try
        {
            var item = Json.Parse(manifest.Text);
            await ProvideCertManagerAsync(item, cancellationToken).ConfigureAwait(false);
            if (await IsOfUnknownGroupAsync(item, cancellationToken).ConfigureAwait(false)) return null;
            var target = await Selection.OfManifestAsync(Api, item, namespaceName, cancellationToken).ConfigureAwait(false);
            var stored = await CreateOrApplyAsync(target, item, cancellationToken).ConfigureAwait(false);
            AddStepFor(stored, (copy, token) => copy.CreateOrApplyAsync(target, Json.Parse(manifest.Text), token));
            return target;
        }
        catch (TestClusterException e) when (e.StatusCode is not null || e.Reason is not null)
        {
            throw manifest.Refused(e);
        }
    }

    /// <summary>A server-side apply would refuse some objects that kubectl and Helm install, such as one with a variable set twice.
    /// </summary>
    private async Task<JsonNode> CreateOrApplyAsync(Selection target, JsonNode item, CancellationToken cancellationToken)
    {
        await ProvideCertManagerAsync(item, cancellationToken).ConfigureAwait(false);
        (item["metadata"] as JsonObject)?.Remove("resourceVersion");
        try
        {
            return await StoreAsync(target, item, isNew: true, cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (e.Reason == "AlreadyExists" && target.Name is not null)
        {
            return await StoreAsync(target, item, isNew: false, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The group of a definition has a dot, so an unknown one without a dot is a mistake.</summary>
    private async Task<bool> IsOfUnknownGroupAsync(JsonNode item, CancellationToken cancellationToken)
    {
        if (item.Text("apiVersion").Split('/') is not [var group, _] || !group.Trim('.').Contains('.')) return false;
        try
        {
            await Api.SendAsync(HttpMethod.Get, $"/apis/{Selection.Escape(group)}", null, cancellationToken).ConfigureAwait(false);
            return false;
        }
        catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return true;
        }
    }

    /// <returns>False if the pods do not come.</returns>
    private async Task<bool> WaitForPodsAsync(Selection workload, CancellationToken cancellationToken)
    {
        try
        {
            await WaitAsync(new Wait(workload, "to have its pods", found => found.All(HasPods)), MaxWaitForPods, cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }

        // A DaemonSet has no replicas, and reports a generation after it has created its pods.
        static bool HasPods(JsonNode item) => item.At("status", "observedGeneration") is not null
            && (((int?)item.At("status", "replicas") ?? 0) >= ((int?)item.At("spec", "replicas") ?? 0)
                || Condition.Parse("ReplicaFailure").Holds(item));
    }
}
